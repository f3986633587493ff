package io.balsa.port.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.port.http.server.Refused;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoleJsonTest {
    @ParameterizedTest
    @ValueSource(strings = {"<html>", "{", "{\"grants\":[}", "{\"grants\":[],\"grants\":[]}", "{} x"})
    void malformedRoleIsABadRequest(String body) {
        Refused refused = catchThrowableOfType(Refused.class, () -> RoleJson.role("app", UTF_8.encode(body)));
        assertThat(refused.problem().detail()).startsWith("the body is not valid JSON: ");
    }
}

package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.tools.limits.Cases;
import org.junit.jupiter.api.Test;

final class LimitsCoverageTest {
    @Test
    void everyHttpRouteHasACaseInTheLimitsTestSuite() {
        try (TestServer server = new TestServer()) {
            assertThat(Cases.routes()).containsExactlyInAnyOrderElementsOf(server.permissions.keySet());
        }
    }
}

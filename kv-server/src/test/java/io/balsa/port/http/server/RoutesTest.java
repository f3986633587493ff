package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.report.metrics.Metrics;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RoutesTest {
    private final Metrics metrics = new Metrics();
    private final Routes routes = new Routes(HttpConfig.localhost(0), metrics, new Routes.Loop() {
        @Override
        public void execute(Runnable task) {}

        @Override
        public void every(long millis, Runnable task) {}

        @Override
        public void after(long millis, Runnable task) {}
    });

    @AfterEach
    void close() {
        metrics.close();
    }

    private void serve(String... templates) {
        for (String template : templates) {
            routes.get(template, exchange -> {});
        }
        routes.complete();
    }

    private @Nullable String found(String uri) {
        Resource resource = routes.find(uri);
        return resource == null ? null : resource.template;
    }

    @Test
    void routeWithoutADeclaredPermissionIsRejectedWhenAnAuthorizationGuardIsSet() {
        routes.guardedBy((permission, handler) -> handler);
        assertThatThrownBy(() -> serve("/open")).hasMessage("GET /open declares no permission");
    }

    @Test
    void pathMatchesAConstantOrATemplate() {
        serve("/status", "/kv", "/kv/{key}");
        assertThat(found("/status")).isEqualTo("/status");
        assertThat(found("/kv")).isEqualTo("/kv");
        assertThat(found("/kv/")).isEqualTo("/kv/{key}");
        assertThat(found("/kv/a/b")).isEqualTo("/kv/{key}");
        assertThat(found("/status/")).isNull();
        assertThat(found("/kvx")).isNull();
        assertThat(found("")).isNull();
    }

    @Test
    void mostSpecificTemplateWinsRegardlessOfRegistrationOrder() {
        serve("/m/{id}", "/m/{id}/promote", "/m/x/{id}");
        assertThat(found("/m/a")).isEqualTo("/m/{id}");
        assertThat(found("/m/a/promote")).isEqualTo("/m/{id}/promote");
        assertThat(found("/m/x/a")).isEqualTo("/m/x/{id}");
    }

    @Test
    void pathVariableCanBePassedAsAQueryParameter() {
        routes.put("/kv/{key}", exchange -> {});
        routes.allowVariableInQuery("/kv/{key}");
        serve("/kv");
        Resource bare = Objects.requireNonNull(routes.find("/kv"));
        assertThat(bare.template).isEqualTo("/kv");
        assertThat(bare.select(Parameters.of("key=a")).template).isEqualTo("/kv/{key}");
        assertThat(bare.select(Parameters.of(null))).isSameAs(bare);
        Resource key = Objects.requireNonNull(routes.find("/kv/a"));
        assertThatThrownBy(() -> key.select(Parameters.of("key=b")))
                .hasMessageContaining("in both the path and the query");
    }

    @Test
    void duplicateRouteIsRejected() {
        serve("/status");
        assertThatThrownBy(() -> serve("/status")).hasMessageContaining("GET /status");
    }
}

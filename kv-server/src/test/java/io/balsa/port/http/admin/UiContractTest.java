package io.balsa.port.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import io.balsa.port.http.support.RoutePermission;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What browsers are promised of {@code /ui/}; each answer is also held against the OpenAPI document. */
class UiContractTest {
    private static final Path FILES = Path.of("src/main/resources/ui");

    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void everyDashboardFileIsServedWithItsContentType() throws Exception {
        List<Path> files;
        try (Stream<Path> all = Files.list(FILES)) {
            files = all.toList();
        }
        assertThat(files).hasSizeGreaterThan(10);
        for (Path file : files) {
            String name = file.getFileName().toString();
            Response answer = server.get("/ui/" + name);
            assertThat(answer.status()).as(name).isEqualTo(200);
            assertThat(answer.body()).isEqualTo(Files.readAllBytes(file));
            assertThat(answer.header("content-type"))
                    .isEqualTo(
                            switch (name.substring(name.lastIndexOf('.') + 1)) {
                                case "html" -> "text/html; charset=utf-8";
                                case "css" -> "text/css; charset=utf-8";
                                case "js" -> "text/javascript; charset=utf-8";
                                case "svg" -> "image/svg+xml";
                                default -> "none of these is served";
                            });
        }
    }

    @Test
    void securityHeadersForbidForeignScriptsAndFraming() {
        for (int i = 0; i < 2; i++) { // Read, and remembered.
            Response page = server.get("/ui/");
            assertThat(page.header("content-security-policy"))
                    .contains("default-src 'none'")
                    .contains("script-src 'self';")
                    .contains("style-src 'self';")
                    .contains("frame-ancestors 'none'")
                    .contains("require-trusted-types-for 'script'")
                    .doesNotContain("unsafe");
            assertThat(page.header("x-content-type-options")).isEqualTo("nosniff");
            assertThat(page.header("x-frame-options")).isEqualTo("DENY");
            assertThat(page.text()).doesNotContain("style=").doesNotContainPattern("<script[^>]*>[^<]");
            assertThat(page.text()).doesNotContain("http://").doesNotContain("https://");
        }
    }

    @Test
    void matchingEtagReturns304() {
        Response first = server.get("/ui/");
        Response second = server.get("/ui/", "If-None-Match", first.header("etag"));
        assertThat(second.status()).isEqualTo(304);
        assertThat(second.body()).isEmpty();
        assertThat(server.get("/ui/", "If-None-Match", "\"0123\"").status()).isEqualTo(200);
        assertThat(server.get("/ui/main.js").header("etag")).isNotEqualTo(first.header("etag"));
    }

    @Test
    void rootRedirectsToTheDashboard() {
        assertThat(server.get("/").status()).isEqualTo(302);
        assertThat(server.get("/").header("location")).isEqualTo("ui/");
    }

    @Test
    void unknownAndTraversalPathsUnderUiAreNotServed() {
        assertThat(server.get("/ui").header("location")).isEqualTo("ui/");
        for (String none :
                List.of("none.js", "../openapi.yaml", "%2e%2e/openapi.yaml", "index", "a/b.js", ".js", "A.js")) {
            assertThat(server.get("/ui/" + none).code()).as(none).isEqualTo("not_found");
        }
        assertThat(server.get("/ui/?x=1").code()).isEqualTo("bad_request");
    }

    @Test
    void dashboardRequiresNoToken() {
        assertThat(server.permissions)
                .containsEntry("GET /ui/{file}", RoutePermission.NOTHING)
                .containsEntry("GET /ui", RoutePermission.NOTHING);
    }
}

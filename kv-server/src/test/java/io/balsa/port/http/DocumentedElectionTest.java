package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the OpenAPI document declares the requests of the manual's election over HTTP. */
final class DocumentedElectionTest {
    private static final Pattern REQUEST = Pattern.compile("`(GET|PUT|POST|DELETE) (/v1/[^?`]*)\\??([^`]*)`");
    private static final Pattern PARAMETER = Pattern.compile("([^&=]+)[^&]*");

    private final OpenApiDocument document = new OpenApiDocument();

    @Test
    void everyRequestIsDeclaredWithItsParametersAndHeaders() throws IOException {
        String steps =
                Files.readString(Path.of("../docs/using/leader-election.md")).split("## Elect over HTTP", 2)[1];
        List<MatchResult> requests = REQUEST.matcher(steps).results().toList();
        assertThat(requests).hasSizeGreaterThanOrEqualTo(5);
        for (MatchResult request : requests) {
            assertThat(document.parameters(request.group(1), request.group(2).replace("ID", "{id}")))
                    .as(request.group())
                    .contains("Raft-Forward", "Raft-Cluster")
                    .containsAll(PARAMETER
                            .matcher(request.group(3))
                            .results()
                            .map(name -> name.group(1))
                            .toList());
        }
        assertThat(document.parameters("POST", "/v1/locks")).contains("Idempotency-Key", "Idempotency-Since");
    }

    @Test
    void everyFencedWriteCanExpectACluster() {
        assertThat(document.templates().stream()
                        .flatMap(path ->
                                document.methods(path).stream().map(method -> document.parameters(method, path)))
                        .filter(parameters -> parameters.contains("If-Fence")))
                .isNotEmpty()
                .allMatch(parameters -> parameters.contains("Raft-Cluster"));
    }
}

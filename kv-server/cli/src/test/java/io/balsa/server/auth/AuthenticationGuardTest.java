package io.balsa.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.NewMember;
import io.balsa.testkit.LocalNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower with {@code --auth} under a leader without it. */
final class AuthenticationGuardTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path directory;

    private HttpResponse<String> send(LocalNode server, String method, String target) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create(server.url + target))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void followerWithAuthFlagNeitherServesNorForwardsAnonymousRequests() throws Exception {
        try (LocalNode leader = new LocalNode(directory, "n1");
                LocalNode follower = new LocalNode(directory, "n2");
                BalsaClient client = leader.client().build()) {
            leader.start(LocalNode.peers(leader));
            follower.start("--join", "--auth");
            client.put("secret", "value");
            client.addMember(NewMember.of("n2", follower.raft));
            await().atMost(WAIT)
                    .until(() -> send(follower, "GET", "/v1/status").body().contains("\"leader\":\"n1\""));

            assertThat(send(follower, "DELETE", "/v1/kv/secret?forward").statusCode())
                    .isIn(401, 503);
            assertThat(send(follower, "DELETE", "/v1/cluster/members/n2").statusCode())
                    .isIn(401, 503);
            assertThat(send(follower, "GET", "/v1/snapshot").statusCode()).isIn(401, 503);
        }
    }
}

package io.balsa.cli.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Terminal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code balsa lease}. */
@Timeout(60)
final class LeaseCommandTest {
    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @Test
    void grantPrintsTheLeaseId() {
        terminal.respond(201, "{\"lease\":1233,\"ttlMillis\":30000}");
        assertThat(terminal.run("lease", "grant", "30s")).isZero();
        assertThat(terminal.run("lease", "grant", "500m", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo("1233\n{\"lease\":1233,\"ttlMillis\":30000000}\n");
        assertThat(terminal.requests())
                .containsExactly(
                        "POST /v1/leases {\"ttl\":\"30s\"} Idempotency-Key",
                        "POST /v1/leases {\"ttl\":\"30000s\"} Idempotency-Key");
    }

    @Test
    void getPrintsTheRemainingTime() {
        terminal.respond(200, "{\"lease\":1233,\"ttlMillis\":30000,\"remainingMillis\":21999,\"keys\":1}");
        assertThat(terminal.run("lease", "get", "1233")).isZero();
        assertThat(terminal.run("lease", "get", "1233", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo("""
                expires in 22s (TTL 30s), with 1 key
                {"lease":1233,"ttlMillis":30000,"remainingMillis":21999,"keys":1}
                """);
    }

    @Test
    void getCapsTheRemainingTimeAtTheTtl() {
        terminal.respond(200, "{\"lease\":1233,\"ttlMillis\":3000,\"remainingMillis\":3010,\"keys\":0}");
        assertThat(terminal.run("lease", "get", "1233")).isZero();
        assertThat(terminal.out()).isEqualTo("expires in 3s (TTL 3s), with 0 keys\n");
    }

    @Test
    void revokePrintsTheNumberOfDeletedKeys() {
        terminal.respond(200, "{\"deleted\":2,\"revision\":60}");
        assertThat(terminal.run("lease", "revoke", "1233")).isZero();
        assertThat(terminal.run("lease", "revoke", "1233", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo("revoked the lease and deleted 2 keys\n{\"lease\":1233,\"deleted\":2}\n");
        assertThat(terminal.requests()).containsOnly("DELETE /v1/leases/1233  Idempotency-Key");
    }

    @Test
    void keepaliveOnceRenewsOnceWithoutRevoking() {
        terminal.respond(200, "{\"lease\":1233,\"ttlMillis\":30000}");
        assertThat(terminal.run("lease", "keepalive", "1233", "--once")).isZero();
        assertThat(terminal.out()).isEqualTo("lease 1233 was renewed\n");
        assertThat(terminal.requests()).containsExactly("POST /v1/leases/1233/keepalive ");
    }

    @Test
    void keepaliveRenewsUntilTheLeaseIsLostAndExitsWithOne() {
        terminal.respond(200, "{}"); // Of a server that has lost its mind: it is asked again.
        terminal.respondOnce("{\"lease\":1233,\"ttlMillis\":1500}");
        terminal.respondOnce("{\"lease\":1233,\"ttlMillis\":1500}");
        assertThat(terminal.run("lease", "keepalive", "1233")).isEqualTo(1);
        assertThat(terminal.out()).isEqualTo("lease 1233 will be renewed until you press Ctrl-C\n");
        assertThat(terminal.err())
                .startsWith("balsa: lease 1233 is lost: the lease was not renewed within 1000 ms")
                .hasLineCount(1);
        assertThat(terminal.requests()).hasSizeGreaterThan(3);
    }

    @Test
    void expiredLeaseExitsWithOne() {
        terminal.problem(404, "lease_not_found", "not_applied");
        for (String command : List.of("get", "keepalive", "revoke")) {
            terminal.clear();
            assertThat(terminal.run("lease", command, "1233")).as(command).isEqualTo(1);
            assertThat(terminal.err()).contains("lease_not_found").hasLineCount(1);
            assertThat(terminal.out()).isEmpty();
        }
    }

    @Test
    void changingALeaseOfTheEtcdPortNamesTheEtcdctlCommand() {
        String missing = "{\"code\":\"lease_not_found\",\"outcome\":\"not_applied\"}";
        terminal.respond(200, "{\"lease\":255,\"ttlMillis\":9000,\"remainingMillis\":2000,\"keys\":0}");
        terminal.respondOnce(404, missing);
        assertThat(terminal.run("lease", "revoke", "255")).isEqualTo(1);
        terminal.respondOnce(404, missing);
        assertThat(terminal.run("lease", "keepalive", "255")).isEqualTo(1);
        assertThat(terminal.err().lines())
                .containsExactly(
                        "balsa: lease 255 was granted through the etcd port; try 'etcdctl lease revoke 00000000000000ff'",
                        "balsa: lease 255 was granted through the etcd port; try 'etcdctl lease keep-alive 00000000000000ff'");
    }

    @Test
    void listPrintsHexadecimalIdsOnRequest() {
        terminal.respond(
                200,
                "{\"items\":[{\"lease\":255,\"ttlMillis\":9000,\"remainingMillis\":2000,\"keys\":0}],\"more\":false}");
        assertThat(terminal.run("lease", "list", "--hex")).isZero();
        assertThat(terminal.out()).contains("\n00000000000000ff  9s ");
    }

    @Test
    void invalidArgumentsExitWithTwo() {
        for (List<String> wrong : List.of(
                List.of("grant", "30"),
                List.of("grant", "0s"),
                List.of("grant", "366d"),
                List.of("get", "x"),
                List.of("get", "0"),
                List.of("revoke", "-5"),
                List.of("keepalive"),
                List.of("grant"))) {
            assertThat(terminal.run("lease", wrong.get(0), wrong.size() > 1 ? wrong.get(1) : "--once"))
                    .as(wrong.toString())
                    .isEqualTo(2);
        }
        assertThat(terminal.requests()).isEmpty();
    }

    @Test
    void listFollowsTheCursorPastAnEmptyPage() {
        terminal.respondOnce("{\"items\":[],\"more\":true,\"cursor\":\"7\"}");
        String item =
                "{\"lease\":9,\"ttlMillis\":30000,\"remainingMillis\":2000,\"keys\":1,\"owner\":null,\"lock\":\"job\",\"waiting\":false}";
        terminal.respond(200, "{\"items\":[" + item + "],\"more\":false}");
        assertThat(terminal.run("lease", "list", "--output", "json")).isZero();
        assertThat(terminal.out()).isEqualTo(item + "\n");
        assertThat(terminal.requests().get(1)).contains("cursor=7");
    }

    @Test
    void hexadecimalIdIsNotMistakenForAnotherLease() {
        terminal.respond(200, "{\"deleted\":0,\"revision\":60}");
        for (String id : List.of("0000000000000010", "00000000000000ff", "1798534228198001")) {
            assertThat(terminal.run("lease", "revoke", id)).isZero();
        }
        assertThat(terminal.requests())
                .map(request -> request.replaceAll(".*/| .*", ""))
                .containsExactly("16", "255", "1798534228198001");
    }
}

package io.balsa.peer.transport;

import static io.balsa.kv.CommandVersions.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers that know different versions of commands: together until one of those is needed that not all of them know. */
@Timeout(60)
final class CommandVersionTest extends TransportFixture {
    private static final int NEXT = FLOOR + 1;

    private static Membership requiring(int version) {
        return new Membership(
                7,
                "home",
                version,
                List.of(
                        new Member(N1, Member.Role.VOTER, "data-n1", "127.0.0.1:1"),
                        new Member(N2, Member.Role.VOTER, "data-n2", "127.0.0.1:1")));
    }

    private Server knowing(int version, NodeId id) throws Exception {
        commandVersion = version;
        return new Server(id, "home");
    }

    @Test
    void peersLearnEachOthersCommandVersion() throws Exception {
        Server newer = knowing(NEXT, N1);
        assertThat(newer.transport.commandVersionOf(N2))
                .as("a peer that was never seen")
                .isEqualTo(FLOOR);
        Server older = knowing(FLOOR, N2);
        newer.awaitConnected(N2);
        older.awaitConnected(N1);
        assertThat(newer.transport.commandVersionOf(N1)).isEqualTo(NEXT);
        assertThat(newer.transport.commandVersionOf(N2)).isEqualTo(FLOOR);
        assertThat(older.transport.commandVersionOf(N1)).isEqualTo(NEXT);
    }

    /** It knows of no membership, and only dials back. */
    @Test
    void joiningServerReportsItsCommandVersion() throws Exception {
        Server member = knowing(NEXT, N1);
        member.transport.membership(requiring(NEXT));
        Server empty = knowing(NEXT, N2);
        empty.transport.membership(Membership.of(N2));
        assertThat(get(member.transport.probe(N2, Objects.requireNonNull(addresses.get(N2)), 5_000))
                        .directoryId())
                .isEqualTo("data-n2");
        empty.awaitConnected(N1);
        member.awaitConnected(N2);
        assertThat(member.transport.commandVersionOf(N2)).isEqualTo(NEXT);
    }

    @ParameterizedTest
    @CsvSource({"12, 12", "10, 11", "1, 11"})
    void serverBelowTheClustersVersionOrTheFloorIsRejectedAndBothSidesLogWhy(int inUse, int required) throws Exception {
        Server newer = knowing(NEXT, N1);
        newer.transport.membership(requiring(inUse));
        Server older = knowing(required - 1, N2);
        String why = "this cluster uses commands of version " + required + ", but n2 supports only up to version "
                + (required - 1) + "; upgrade that server";
        await().until(() ->
                logLines.lines.stream().anyMatch(line -> line.startsWith("no connection to n1") && line.endsWith(why)));
        await().until(() -> logLines.lines.stream()
                .anyMatch(line -> line.startsWith("rejected a connection") && line.endsWith(why)));
        assertThat(newer.transport.isConnectedTo(N2)).isFalse();
        assertThat(older.transport.isConnectedTo(N1)).isFalse();
        assertThatThrownBy(() -> get(newer.transport.probe(N2, Objects.requireNonNull(addresses.get(N2)), 5_000)))
                .hasMessageContaining(why);
    }
}

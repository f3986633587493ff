package io.balsa.port.http.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.DelegatingNode;
import io.balsa.node.Node;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.raft.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RenewalBatcherTest {
    private static final Credential ANYONE = Credential.ANONYMOUS;

    private final TestServer server = new TestServer();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Long> delays = new ArrayList<>();
    private final List<Long> timeouts = new ArrayList<>();
    private final List<Command> sent = new ArrayList<>();
    private final List<Consumer<WriteResult>> replies = new ArrayList<>();
    private final Map<Long, WriteResult> results = new TreeMap<>();
    private final RenewalBatcher renewals = new RenewalBatcher((millis, task) -> {
        delays.add(millis);
        timers.add(task);
    });
    private final Node leader = new DelegatingNode(server.node) {
        @Override
        public void write(WriteRequest request, Consumer<WriteResult> reply) {
            try {
                sent.add(CommandCodec.decode(request.command()));
            } catch (MalformedCommandException malformed) {
                throw new AssertionError(malformed);
            }
            timeouts.add(request.timeoutMillis());
            replies.add(reply);
        }
    };

    @AfterEach
    void stop() {
        server.close();
    }

    private static Command one(long lease) {
        return new LeaseCommand.KeepAlive(lease, 0);
    }

    private static Command all(Long... leases) {
        return new LeaseCommand.KeepAliveAll(List.of(leases));
    }

    private void renew(Credential caller, long... leases) {
        for (long lease : leases) {
            renewWithin(5_000, caller, lease);
        }
    }

    private void renewWithin(long timeoutMillis, Credential caller, long lease) {
        renewals.batching(leader, caller)
                .write(
                        CommandCodec.encode(one(lease)),
                        timeoutMillis,
                        result -> assertThat(results.put(lease, result)).isNull());
    }

    private void flush() {
        assertThat(timers).hasSize(1);
        assertThat(delays.getLast()).isBetween(1L, 50L);
        timers.remove(0).run();
    }

    private void activate() {
        Membership old = server.node.membership();
        server.node.membership(
                new Membership(old.revision(), old.clusterId(), CommandVersions.COMBINED_RENEWALS, old.members()));
    }

    @Test
    void renewalsOfOneCallerShareAnEntryAndAnUnconfirmedOneIsRepeatedAlone() {
        activate();
        renew(ANYONE, 1, 2, 3);
        renew(Credential.ofToken(new byte[32]), 4);
        assertThat(sent).isEmpty();
        flush();
        assertThat(sent).containsExactly(all(1L, 2L, 3L), one(4));

        replies.get(0).accept(new WriteResult.Applied(new Outcome.Renewed(9, List.of(1_000L, 0L, 3_000L)), 20, 2));
        assertThat(results)
                .containsOnly(
                        Map.entry(1L, new WriteResult.Applied(new Outcome.Granted(9, 1, 1_000), 20, 2)),
                        Map.entry(3L, new WriteResult.Applied(new Outcome.Granted(9, 3, 3_000), 20, 2)));
        assertThat(sent).hasSize(3).endsWith(one(2));
    }

    @Test
    void renewalsWithDifferentTimeoutsShareAnEntryAndEachEndsAtItsOwn() {
        activate();
        renewWithin(200_000, ANYONE, 1);
        renewWithin(10_000, ANYONE, 2);
        renewWithin(100_000, ANYONE, 3);
        renewWithin(50_000, ANYONE, 4);
        flush();
        assertThat(sent).containsExactly(all(2L, 4L, 3L, 1L));
        assertThat(timeouts).containsExactly(200_000L);

        assertThat(delays.getLast()).isBetween(5_000L, 10_000L);
        timers.removeFirst().run();
        WriteResult timedOut = new WriteResult.Unknown(Uncertainty.COMMIT_TIMEOUT, InProcessNode.OWN, 7);
        assertThat(results).containsOnly(Map.entry(2L, timedOut));
        assertThat(delays.getLast()).isBetween(45_000L, 50_000L);

        replies.get(0).accept(new WriteResult.Applied(new Outcome.Renewed(9, List.of(2L, 4L, 0L, 1L)), 20, 2));
        timers.removeFirst().run();
        assertThat(results)
                .containsOnly(
                        Map.entry(1L, new WriteResult.Applied(new Outcome.Granted(9, 1, 1), 20, 2)),
                        Map.entry(2L, timedOut),
                        Map.entry(4L, new WriteResult.Applied(new Outcome.Granted(9, 4, 4), 20, 2)));
        assertThat(sent).hasSize(2).endsWith(one(3));
        assertThat(timeouts.getLast()).isBetween(95_000L, 100_000L);
        assertThat(timers).isEmpty();
    }

    @Test
    void failureOfTheEntryIsThatOfEachRenewal() {
        activate();
        renew(ANYONE, 1, 2);
        flush();
        WriteResult unknown = new WriteResult.Unknown(Uncertainty.COMMIT_TIMEOUT, null, 2);
        replies.get(0).accept(unknown);
        assertThat(results).containsOnly(Map.entry(1L, unknown), Map.entry(2L, unknown));
        assertThat(sent).hasSize(1);
    }

    @Test
    void renewalsAreCombinedOnlyOnceTheVersionIsActive() {
        renew(ANYONE, 1, 2);
        flush();
        activate();
        renew(ANYONE, 3, 4);
        flush();
        assertThat(sent).containsExactly(one(1), one(2), all(3L, 4L));
    }

    @Test
    void renewalWithAnIdempotencyKeyIsNeitherDelayedNorCombined() {
        activate();
        Command keyed = new Command.Idempotent(new IdempotencyKey("k"), one(1));
        renewals.batching(leader, ANYONE)
                .write(new WriteRequest(CommandCodec.encode(keyed), WriteRequest.NO_SINCE, 5_000), result -> {});
        assertThat(sent).containsExactly(keyed);
        assertThat(timers).isEmpty();
    }
}

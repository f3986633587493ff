package io.balsa.cli.verify;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.linearizability.History;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** A client that runs reads, writes and compare-and-sets one at a time and records the results. Not thread-safe. */
final class KeyClient {
    /** Short, so that an unresponsive server does not stall the load. */
    private static final CallOption DEADLINE = CallOption.deadline(Duration.ofSeconds(2));

    private static final int GETS_OF_TEN = 5;
    private static final int PUTS_OF_TEN = 2;

    private final int number;
    private final BalsaClient client;
    private final BalsaClient witness;
    private final History history;
    private final Progress progress;
    private final SplittableRandom random;
    private final Map<String, Long> lastSeen = new HashMap<>();
    private int written;

    /** Creates a client. {@code witness} reads back its writes, and should be connected to a different server. */
    KeyClient(
            int number,
            BalsaClient client,
            BalsaClient witness,
            History history,
            Progress progress,
            SplittableRandom random) {
        this.number = number;
        this.client = client;
        this.witness = witness;
        this.history = history;
        this.progress = progress;
        this.random = random;
    }

    /**
     * Runs one random operation on the key. A second client (the witness) immediately reads back half of the successful
     * writes, which is the quickest way to detect stale reads on its server.
     */
    void step(String key) {
        int roll = random.nextInt(10);
        if (roll < GETS_OF_TEN) {
            read(key);
            return;
        }
        long expected = lastSeen.getOrDefault(key, 0L);
        Precondition condition = roll < GETS_OF_TEN + PUTS_OF_TEN
                ? Precondition.NONE
                : expected == 0 ? Precondition.ABSENT : new Precondition.ModRevision(expected);
        if (write(key, condition) && random.nextBoolean()) {
            read(key, witness);
        }
    }

    void read(String key) {
        read(key, client);
    }

    private void read(String key, BalsaClient reader) {
        int id = history.invoke(number, new Query.Get(Key.of(key)));
        try {
            Optional<KeyValue> found = reader.get(key, DEADLINE);
            long revision = found.map(KeyValue::modRevision).orElse(0L);
            lastSeen.put(key, revision);
            history.ok(
                    id,
                    new QueryResult.One(
                            revision, found.map(seen -> recorded(key, seen)).orElse(null)));
            progress.completed(Progress.Kind.READ);
        } catch (NotAppliedException failed) {
            history.fail(id);
            progress.failed(failed);
        }
    }

    private static io.balsa.kv.KeyValue recorded(String key, KeyValue seen) {
        return new io.balsa.kv.KeyValue(
                Key.of(key), seen.value(), seen.version(), seen.createRevision(), seen.modRevision());
    }

    /** Writes a new value, and returns whether the write is known to have been applied. */
    private boolean write(String key, Precondition condition) {
        String value = number + "." + ++written; // Unique, so that each read identifies the write that it saw.
        ByteBuffer bytes =
                ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
        int id = history.invoke(number, new Command.Put(Key.of(key), bytes, condition, false));
        try {
            PutResult put = put(key, value, condition);
            lastSeen.put(key, put.modRevision());
            history.ok(id, new Outcome.Written(put.modRevision(), put.version(), put.createRevision(), null));
            progress.completed(condition == Precondition.NONE ? Progress.Kind.WRITE : Progress.Kind.COMPARE_AND_SET);
            return true;
        } catch (PreconditionFailedException conflict) {
            lastSeen.put(key, conflict.modRevision());
            history.ok(id, new Outcome.PreconditionFailed(conflict.modRevision(), conflict.modRevision()));
            progress.completed(Progress.Kind.COMPARE_AND_SET);
        } catch (NotAppliedException failed) {
            history.fail(id);
            progress.failed(failed);
        } catch (UnknownOutcomeException failed) {
            history.info(id);
            progress.failed(failed);
        }
        return false;
    }

    private PutResult put(String key, String value, Precondition condition) {
        if (condition instanceof Precondition.ModRevision expected) {
            return client.compareAndSet(key, value, expected.expected(), DEADLINE);
        }
        return condition == Precondition.ABSENT
                ? client.create(key, value, DEADLINE)
                : client.put(key, value, DEADLINE);
    }
}

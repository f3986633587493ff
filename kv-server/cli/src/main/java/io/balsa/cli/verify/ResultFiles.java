package io.balsa.cli.verify;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.support.Json;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.linearizability.Operation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;

/**
 * Writes the files of a run: {@code report.txt} with the printed report, {@code history.jsonl} with every operation on
 * a key, {@code locks.jsonl} with every lock acquisition, and {@code violation.txt} if there was a violation.
 */
final class ResultFiles {
    private final Path directory;

    ResultFiles(Path directory) {
        this.directory = directory;
    }

    /** Creates the directory. Call it before the load starts, so that a bad path does not waste a run. */
    void create() throws IOException {
        Files.createDirectories(directory);
    }

    void write(String report, VerifyResult result, Collection<Operation> operations, Collection<LockHold> holds)
            throws IOException {
        Files.writeString(directory.resolve("report.txt"), report);
        if (!result.violations().isEmpty()) {
            Files.writeString(directory.resolve("violation.txt"), String.join("\n\n", result.violations()) + "\n");
        }
        try (PrintWriter out = lines("history.jsonl")) {
            for (Operation operation : operations) {
                Json.line(out, json -> write(json, operation));
            }
        }
        try (PrintWriter out = lines("locks.jsonl")) {
            for (LockHold hold : holds) {
                Json.line(out, json -> write(json, hold));
            }
        }
    }

    private PrintWriter lines(String name) throws IOException {
        return new PrintWriter(Files.newBufferedWriter(directory.resolve(name)));
    }

    private static void write(JsonGenerator json, Operation operation) throws IOException {
        json.writeNumberField("id", operation.id());
        json.writeNumberField("client", operation.client());
        json.writeNumberField("invokedAt", operation.invokedAt());
        if (operation.completedAt() != Long.MAX_VALUE) {
            json.writeNumberField("completedAt", operation.completedAt());
        }
        json.writeNumberField("millis", operation.invokedMillis());
        json.writeStringField("operation", operation.kind().name().toLowerCase(Locale.ROOT));
        json.writeStringField("key", operation.key().toString());
        if (operation.kind() == Operation.Kind.PUT) {
            json.writeStringField("value", text(operation.value()));
            if (operation.precondition() instanceof Precondition.ModRevision changed) {
                json.writeNumberField("ifModRevision", changed.expected());
            } else if (operation.precondition() == Precondition.ABSENT) {
                json.writeBooleanField("ifAbsent", true);
            }
        }
        json.writeStringField("end", operation.completion().name().toLowerCase(Locale.ROOT));
        KeyValue seen = operation.read() == null ? null : operation.read().keyValue();
        if (seen != null) {
            json.writeStringField("found", text(seen.value()));
            json.writeNumberField("version", seen.version());
            json.writeNumberField("createRevision", seen.createRevision());
            json.writeNumberField("modRevision", seen.modRevision());
        } else if (operation.outcome() instanceof Outcome.Written written) {
            json.writeNumberField("version", written.version());
            json.writeNumberField("createRevision", written.createRevision());
            json.writeNumberField("modRevision", written.revision());
        } else if (operation.outcome() instanceof Outcome.PreconditionFailed conflict) {
            json.writeNumberField("conflictsWith", conflict.modRevision());
        }
    }

    private static String text(java.nio.ByteBuffer value) {
        return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }

    private static void write(JsonGenerator json, LockHold hold) throws IOException {
        json.writeStringField("lock", hold.lock());
        json.writeNumberField("client", hold.client());
        json.writeNumberField("fence", hold.fence());
        json.writeNumberField("askedMicros", hold.requestedNanos() / 1_000);
        json.writeNumberField("gotMicros", hold.acquiredNanos() / 1_000);
        json.writeNumberField("gaveMicros", hold.heldUntilNanos() / 1_000);
        json.writeArrayFieldStart("writes");
        for (long revision : hold.writes()) {
            json.writeNumber(revision);
        }
        json.writeEndArray();
    }
}

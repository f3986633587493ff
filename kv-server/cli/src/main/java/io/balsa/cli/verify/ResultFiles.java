package io.balsa.cli.verify;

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
import tools.jackson.core.JsonGenerator;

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

    private static void write(JsonGenerator json, Operation operation) {
        json.writeNumberProperty("id", operation.id());
        json.writeNumberProperty("client", operation.client());
        json.writeNumberProperty("invokedAt", operation.invokedAt());
        if (operation.completedAt() != Long.MAX_VALUE) {
            json.writeNumberProperty("completedAt", operation.completedAt());
        }
        json.writeNumberProperty("millis", operation.invokedMillis());
        json.writeStringProperty("operation", operation.kind().name().toLowerCase(Locale.ROOT));
        json.writeStringProperty("key", operation.key().toString());
        if (operation.kind() == Operation.Kind.PUT) {
            json.writeStringProperty("value", text(operation.value()));
            if (operation.precondition() instanceof Precondition.ModRevision changed) {
                json.writeNumberProperty("ifModRevision", changed.expected());
            } else if (operation.precondition() == Precondition.ABSENT) {
                json.writeBooleanProperty("ifAbsent", true);
            }
        }
        json.writeStringProperty("end", operation.completion().name().toLowerCase(Locale.ROOT));
        KeyValue seen = operation.read() == null ? null : operation.read().keyValue();
        if (seen != null) {
            json.writeStringProperty("found", text(seen.value()));
            json.writeNumberProperty("version", seen.version());
            json.writeNumberProperty("createRevision", seen.createRevision());
            json.writeNumberProperty("modRevision", seen.modRevision());
        } else if (operation.outcome() instanceof Outcome.Written written) {
            json.writeNumberProperty("version", written.version());
            json.writeNumberProperty("createRevision", written.createRevision());
            json.writeNumberProperty("modRevision", written.revision());
        } else if (operation.outcome() instanceof Outcome.PreconditionFailed conflict) {
            json.writeNumberProperty("conflictsWith", conflict.modRevision());
        }
    }

    private static String text(java.nio.ByteBuffer value) {
        return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }

    private static void write(JsonGenerator json, LockHold hold) {
        json.writeStringProperty("lock", hold.lock());
        json.writeNumberProperty("client", hold.client());
        json.writeNumberProperty("fence", hold.fence());
        json.writeNumberProperty("askedMicros", hold.requestedNanos() / 1_000);
        json.writeNumberProperty("gotMicros", hold.acquiredNanos() / 1_000);
        json.writeNumberProperty("gaveMicros", hold.heldUntilNanos() / 1_000);
        json.writeArrayPropertyStart("writes");
        for (long revision : hold.writes()) {
            json.writeNumber(revision);
        }
        json.writeEndArray();
    }
}

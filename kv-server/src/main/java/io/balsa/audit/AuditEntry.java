package io.balsa.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * What somebody did, or wanted to do.
 *
 * @param who the user, or the names in the client's certificate; null: nobody that is known
 * @param from the client's address
 * @param what the operation, like {@code DELETE /v1/cluster/members/{id}}
 * @param on what it was about, like {@code n4}; null: nothing further
 * @param status of the answer, as HTTP has it; 499: the client went before it came
 * @param problem why it failed, as in the answer; null: it succeeded
 */
public record AuditEntry(
        Instant time,
        @Nullable String who,
        String from,
        String what,
        @Nullable String on,
        int status,
        @Nullable String problem) {
    private static final JsonFactory JSON = new JsonFactory();

    /** Returns an entry for what a server did without a request. */
    public static AuditEntry ofServer(String what, String on) {
        return new AuditEntry(Instant.now(), null, "server", what, on, 200, null);
    }

    /** Whether it was refused for want of a right, as anybody can have it happen in a loop. */
    boolean isDenied() {
        return status == 401 || status == 403;
    }

    /** One line of JSON, without its end. */
    String toJson(String server) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("time", time.truncatedTo(ChronoUnit.MILLIS).toString());
            json.writeStringField("server", server);
            json.writeStringField("who", who);
            json.writeStringField("from", from);
            json.writeStringField("what", what);
            json.writeStringField("on", on);
            json.writeNumberField("status", status);
            json.writeStringField("problem", problem);
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return line.toString();
    }
}

package io.balsa.port.http.auth;

import io.balsa.kv.Access;
import io.balsa.kv.Credential;
import io.balsa.kv.TokenDetails;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.LeaseParameters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;

/** The label and dates of a token in requests and responses. */
final class TokenJson {
    private TokenJson() {}

    /** Reads the optional body of a request for a token. Throws {@link Refused}. */
    static TokenDetails read(ByteBuffer body, long nowMillis) {
        if (!body.hasRemaining()) {
            return new TokenDetails("", nowMillis, TokenDetails.NEVER);
        }
        JsonBody json =
                JsonBody.read(body, "a JSON object such as {\"label\":\"laptop\",\"ttl\":\"30d\"}", "label", "ttl");
        String ttl = json.text("ttl");
        long expires = ttl == null ? TokenDetails.NEVER : nowMillis + LeaseParameters.ttlMillis(ttl);
        try {
            return new TokenDetails(Objects.requireNonNullElse(json.text("label"), ""), nowMillis, expires);
        } catch (IllegalArgumentException badLabel) {
            throw new Refused(Problem.badRequest(String.valueOf(badLabel.getMessage())));
        }
    }

    /** Writes the user's tokens as elements of an array, oldest first. */
    static void items(JsonBuffer json, Access access, String user) {
        access.tokens().entrySet().stream()
                .filter(token -> token.getValue().user().equals(user))
                .sorted(Comparator.comparingLong(
                        token -> token.getValue().details().createdMillis()))
                .forEach(token -> item(json, token.getKey(), token.getValue().details()));
    }

    private static void item(JsonBuffer json, Credential token, TokenDetails details) {
        json.beginObject();
        json.field("id", Tokens.id(token));
        json.textField("label", details.label().getBytes(StandardCharsets.UTF_8));
        json.nullable("created", details.createdMillis() == 0 ? null : Instant.ofEpochMilli(details.createdMillis()));
        json.nullable(
                "expires",
                details.expiresMillis() == TokenDetails.NEVER ? null : Instant.ofEpochMilli(details.expiresMillis()));
        json.endObject();
    }
}

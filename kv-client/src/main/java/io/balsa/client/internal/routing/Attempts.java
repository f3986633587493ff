package io.balsa.client.internal.routing;

import io.balsa.client.Attempt;
import io.balsa.client.internal.net.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Records the attempts of one call, with one entry per endpoint. Not thread-safe. */
public final class Attempts {
    private static final String PREVIOUSLY = ", previously: ";

    private final Map<Endpoint, Attempt> byEndpoint = new LinkedHashMap<>();

    public void add(Endpoint endpoint, String error) {
        Attempt earlier = byEndpoint.get(endpoint);
        int tries = earlier == null ? 1 : earlier.tries() + 1;
        byEndpoint.put(endpoint, new Attempt(endpoint.url(), tries, error));
    }

    /**
     * Records an attempt that the client gave up on. If an earlier attempt on this endpoint failed, its error stays in
     * the recorded text, because it usually says more about the cause.
     */
    public void addAbandoned(Endpoint endpoint, String error) {
        Attempt earlier = byEndpoint.get(endpoint);
        String reason = earlier == null ? error : earlier.lastError();
        int at = reason.indexOf(PREVIOUSLY);
        reason = at < 0 ? reason : reason.substring(at + PREVIOUSLY.length());
        add(endpoint, reason.equals(error) ? error : error + PREVIOUSLY + reason);
    }

    /** Replaces the endpoint's last recorded {@code error} with the more accurate description {@code corrected}. */
    public void amend(Endpoint endpoint, String error, String corrected) {
        byEndpoint.computeIfPresent(
                endpoint,
                (key, noted) -> noted.lastError().startsWith(error)
                        ? new Attempt(
                                noted.endpoint(),
                                noted.tries(),
                                corrected + noted.lastError().substring(error.length()))
                        : noted);
    }

    public boolean has(Endpoint endpoint) {
        return byEndpoint.containsKey(endpoint);
    }

    public List<Attempt> list() {
        return List.copyOf(byEndpoint.values());
    }

    /**
     * Returns a message suffix such as {@code ; tried A (error), B (error)}, or empty if there was no attempt.
     *
     * @param stated the message so far; if it ends with the error of the only endpoint, that is not repeated
     */
    public static String describe(List<Attempt> attempts, String stated) {
        StringJoiner tried = new StringJoiner(", ", "; tried ", "").setEmptyValue("");
        for (Attempt attempt : attempts) {
            tried.add(
                    attempts.size() == 1 && stated.endsWith(attempt.lastError())
                            ? attempt.endpoint() + (attempt.tries() > 1 ? " (" + attempt.tries() + " tries)" : "")
                            : attempt.toString());
        }
        return tried.toString();
    }

    @Override
    public String toString() {
        return describe(list(), "");
    }
}

package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.support.OneLine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Classifies a response as a success, a redirect, a rejection or an unknown outcome. */
public sealed interface Outcome {
    int CHARS_QUOTED_MAX = 60;
    /** The caller has what the answer would say. */
    int NOT_MODIFIED = 304;
    /** How a server begins what it says to plain text on a port of TLS. */
    String WANTS_TLS = "this port speaks HTTPS";

    /** The server did what was asked. */
    record Done(HttpTransport.Reply reply) implements Outcome {}

    /** Not applied here; ask {@code leader}. */
    record Redirect(Endpoint leader) implements Outcome {}

    /** Not applied: what answers there is no server of Balsa, or stands before one and lets nobody through, or wants to be asked by TLS. */
    record WrongServer(String code, String text) implements Outcome {}

    /**
     * Not applied, and it will not be.
     *
     * @param delay what the server asked to wait before the next try; zero when it did not
     * @param leader the server to ask instead; null when not given
     */
    record Refused(
            Problem problem,
            String text,
            boolean retryable,
            Duration delay,
            @Nullable Endpoint leader) implements Outcome {}

    /** It may have been applied, or may yet be. */
    record Unknown(String code, String text) implements Outcome {}

    static Outcome of(HttpTransport.Reply reply) {
        int status = reply.status();
        if ((status >= 200 && status < 300) || status == NOT_MODIFIED) {
            return new Done(reply);
        }
        if (status >= 300 && status < 400) {
            // A redirect is an answer instead of the work, whether or not it can be followed.
            Endpoint leader = status == 307 || status == 308 ? Endpoint.ofLocation(reply.location()) : null;
            return leader != null ? new Redirect(leader) : wrongServer(reply);
        }
        Problem problem = Problem.read(reply.body());
        String text = status
                + (problem.code().isEmpty() ? "" : " " + problem.code())
                + (problem.detail().isEmpty() ? "" : ": " + OneLine.of(problem.detail()));
        // Without a problem document the answer comes from something else. 4xx: it never reached a server.
        boolean strangerRefused = problem.code().isEmpty() && status >= 400 && status < 500 && status != 408;
        if (strangerRefused && !isAboutTheRequest(status)) {
            return wrongServer(reply);
        }
        if (status == 400 && problem.detail().startsWith(WANTS_TLS)) {
            return new WrongServer("tls_failed", problem.detail());
        }
        if (problem.notApplied() || strangerRefused) {
            boolean retryable = problem.retryable() || (strangerRefused && status == 429);
            Endpoint leader = problem.leader() == null ? null : Endpoint.ofLocation(problem.leader());
            return new Refused(problem, text, retryable, retryAfter(reply), leader);
        }
        return new Unknown(problem.code().isEmpty() ? "http_" + status : problem.code(), text);
    }

    /** Too large or too often: another way to the servers would hardly be wider. */
    private static boolean isAboutTheRequest(int status) {
        return status == 413 || status == 414 || status == 429 || status == 431;
    }

    private static WrongServer wrongServer(HttpTransport.Reply reply) {
        return new WrongServer("http_" + reply.status(), ofWrongServer(reply));
    }

    /** How an answer is told that is not the one that was asked for. */
    static String text(HttpTransport.Reply reply) {
        Outcome outcome = of(reply);
        if (outcome instanceof Refused refused) {
            return refused.text();
        }
        if (outcome instanceof Unknown unknown) {
            return unknown.text();
        }
        return outcome instanceof WrongServer wrongServer ? wrongServer.text() : ofWrongServer(reply);
    }

    /** How an answer is told that no server of Balsa gives. */
    static String ofWrongServer(HttpTransport.Reply reply) {
        byte[] body = reply.body();
        String said = reply.location().isEmpty()
                ? new String(body, 0, Math.min(body.length, 4 * CHARS_QUOTED_MAX), StandardCharsets.UTF_8).strip()
                : "Location: " + reply.location();
        String quoted = OneLine.of(said.length() > CHARS_QUOTED_MAX ? said.substring(0, CHARS_QUOTED_MAX) + "…" : said);
        return reply.status() + " from an endpoint that is not a Balsa server" + (said.isEmpty() ? "" : ": " + quoted);
    }

    private static Duration retryAfter(HttpTransport.Reply reply) {
        String header = reply.retryAfter();
        // At most nine digits: an int. The other form, a date, is not worth the clock comparison.
        boolean seconds =
                !header.isEmpty() && header.length() <= 9 && header.chars().allMatch(c -> c >= '0' && c <= '9');
        return seconds ? Duration.ofSeconds(Integer.parseInt(header)) : Duration.ZERO;
    }
}

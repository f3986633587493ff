package io.balsa.port.http.support;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.PercentDecoder;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code If-Fence: NAME=TOKEN}, which makes a write conditional on holding a lock. */
public final class FencingTokens {
    private static final Pattern FENCE = Pattern.compile("(.+)=([1-9][0-9]{0,17})", Pattern.DOTALL);

    private FencingTokens() {}

    /**
     * Makes the command conditional on the fencing token in the request's {@code If-Fence} header, if there is one.
     * Throws {@link Refused} if the header is malformed.
     */
    static Command guard(Exchange exchange, Command command) {
        String header = exchange.head().ifFence();
        return header == null ? command : guard(header, command);
    }

    /**
     * Makes the command conditional on a fencing token. {@code text} has the form {@code NAME=TOKEN}, where the lock
     * name is percent-encoded.
     */
    public static Command guard(String text, Command command) {
        return parse(text, (name, token) -> new Command.Fenced(name, token, command));
    }

    /** Passes the lock name and the fencing token in {@code text} to {@code use}. */
    public static <T> T parse(String text, BiFunction<Key, Long, T> use) {
        Matcher fence = FENCE.matcher(text);
        if (!fence.matches()) {
            throw new Refused(
                    Problem.badRequest("a fence must be a lock name and a fencing token, such as job=1234, not '"
                            + Problems.truncated(text) + "'"));
        }
        byte[] name = PercentDecoder.decode(fence.group(1), "the lock name in the fence");
        return use.apply(LeaseParameters.lockName(name), Long.parseLong(fence.group(2)));
    }
}

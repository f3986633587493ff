package io.balsa.cli.support;

import io.balsa.client.CallOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The lock under which a command writes. Filled by picocli. */
public final class FenceOptions {
    /** Set by {@code balsa lock} and {@code balsa elect} for the command that they run. */
    public static final String LOCK = "BALSA_LOCK";

    public static final String FENCE = "BALSA_FENCE";

    private static final Pattern TEXT = Pattern.compile("(.+)=([1-9][0-9]{0,17})", Pattern.DOTALL);

    @Option(
            names = "--fence",
            paramLabel = "LOCK=N",
            description = "Write only if LOCK is held with fencing token N. Default: the lock"
                    + " of the enclosing 'balsa lock' or 'balsa elect', if any")
    private @Nullable String fence;

    @Option(
            names = "--no-fence",
            description = "Write without checking the lock of the enclosing 'balsa lock' or 'balsa elect'.")
    private boolean noFence;

    /** Returns the fencing option for a write, or an empty list if the write is not fenced. */
    public List<CallOption> options() {
        return options(System.getenv());
    }

    List<CallOption> options(Map<String, String> environment) {
        if (noFence && fence != null) {
            throw new IllegalArgumentException("--fence and --no-fence cannot be combined; remove one of them");
        }
        String lock = environment.get(LOCK);
        String number = environment.get(FENCE);
        String inherited = lock != null && number != null ? lock + "=" + number : null;
        if (fence != null && inherited != null && !fence.equals(inherited)) {
            throw new IllegalArgumentException("a write accepts only one fencing token, and this command runs under "
                    + inherited + "; remove --fence, or put 'env -u " + FENCE + "' before the command");
        }
        String text = fence != null ? fence : inherited;
        if (noFence || text == null) {
            return List.of();
        }
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "expected a lock name and fencing token such as job=1234, not '" + text + "'");
        }
        return List.of(CallOption.fence(parts.group(1), Long.parseLong(parts.group(2))));
    }
}

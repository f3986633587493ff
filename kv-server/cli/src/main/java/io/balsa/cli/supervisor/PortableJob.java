package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGINT;
import static jnr.constants.platform.Signal.SIGTERM;

import io.balsa.cli.support.ExitCodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import jnr.constants.platform.Signal;
import org.jspecify.annotations.Nullable;

/** The fallback without native calls. It knows only the descendants that it has seen, and nothing stops them if this process dies. */
final class PortableJob implements Job {
    /** ENOENT as the JDKs report it: {@code error=2, …}, and from 25 on {@code error: 2 (…)}. */
    private static final Pattern NO_SUCH_FILE = Pattern.compile("error(=|: )2\\b");

    private final Set<ProcessHandle> processes = new HashSet<>();
    private @Nullable Process process;

    @Override
    public void start(List<String> command, Environment environment, long expiry) throws StartException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        environment.applyTo(builder.environment());
        try {
            process = builder.start();
            processes.add(process.toHandle());
        } catch (IOException failed) {
            boolean isMissing =
                    NO_SUCH_FILE.matcher(String.valueOf(failed.getMessage())).find();
            throw new StartException(
                    failed.getMessage(), isMissing ? ExitCodes.COMMAND_NOT_FOUND : ExitCodes.CANNOT_RUN);
        }
    }

    @Override
    public boolean poll() {
        processes.removeIf(member -> !member.isAlive() || isZombie(member));
        return exitCode().isEmpty() || !processes.isEmpty();
    }

    /** Java counts zombies as alive, and in a container without an init process they stay forever. */
    private static boolean isZombie(ProcessHandle member) {
        try {
            String stat = Files.readString(Path.of("/proc/" + member.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            return stat.startsWith(") Z", stat.lastIndexOf(')'));
        } catch (IOException notLinux) {
            return false;
        }
    }

    private Set<ProcessHandle> scan() {
        processes.addAll(processes.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(ProcessHandle::descendants)
                .toList());
        return processes;
    }

    @Override
    public OptionalInt exitCode() {
        return process == null || process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    @Override
    public boolean extend(long expiry) {
        return true;
    }

    @Override
    public void forward(Signal signal) {
        scan();
        if (signal == SIGTERM || process == null || !process.isAlive()) {
            processes.forEach(ProcessHandle::destroy);
        } else if (signal != SIGINT || !isInForeground()) {
            try {
                new ProcessBuilder("sh", "-c", "kill -" + signal.intValue() + " " + process.pid()).start();
            } catch (IOException noShell) {
                processes.forEach(ProcessHandle::destroy);
            }
        }
    }

    /**
     * Returns whether this process is in the terminal's foreground group. If so, the command receives Ctrl-C directly,
     * and SIGINT need not be forwarded.
     */
    private static boolean isInForeground() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return fields[2].equals(fields[5]);
        } catch (IOException | IndexOutOfBoundsException notLinux) {
            return false;
        }
    }

    @Override
    public void terminate(long graceStart) {
        scan().forEach(ProcessHandle::destroy);
    }

    @Override
    public void kill() {
        scan().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        kill();
    }
}

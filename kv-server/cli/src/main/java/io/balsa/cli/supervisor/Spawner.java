package io.balsa.cli.supervisor;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.balsa.cli.support.ExitCodes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Starts processes with {@code posix_spawn}, because {@link ProcessBuilder} can neither set a process group nor pass descriptors. */
final class Spawner {
    /**
     * Held while any process is started. {@link ProcessBuilder} opens a pipe, and waits until it is closed. If that
     * happened after this class has listed the descriptors to close, the command would inherit the pipe and keep it open.
     */
    static final Object START_LOCK = new Object();

    private static final short SETPGROUP_AND_SETSIGMASK = 0x02 | 0x08;
    private static final int NEW_GROUP = 0;
    private static final int STDIN = 0;
    private static final int ENOENT = 2;
    private static final int ENOEXEC = 8;

    private final Libc libc;
    private final Descriptors descriptors;

    /** A pipe that is never written. Only this process has its write end, so readers see end-of-file when this process dies. */
    private final int[] lifeline;

    Spawner(Posix posix, Descriptors descriptors) throws IOException {
        this.libc = posix.libc;
        this.descriptors = descriptors;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment ends = arena.allocate(JAVA_INT, 2);
            if (libc.call("pipe", ends.address()) != 0) {
                throw new IOException("too many open files");
            }
            lifeline = ends.toArray(JAVA_INT);
        }
    }

    /** Starts the user's command in an existing process group and returns its pid. */
    int command(List<String> command, Environment environment, int group) throws StartException {
        int result = spawn(command, environment.entries(), group, STDIN, descriptors::own);
        if (result == -ENOEXEC) {
            // Like execvp, run a script without a #! line in the shell.
            result = spawn(shell("exec \"$@\"", "sh", command), environment.entries(), group, STDIN, descriptors::own);
        }
        return pid(result, command.getFirst(), result == -ENOENT ? ExitCodes.COMMAND_NOT_FOUND : ExitCodes.CANNOT_RUN);
    }

    /** Starts a script as the leader of a new process group and returns its pid. Its standard input ends when this process dies. */
    int script(String name, String script, List<String> arguments) throws StartException {
        // The script is passed in the environment to keep process listings short.
        List<byte[]> environment = List.of(
                Environment.encode("PATH=/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "/bin")),
                Environment.encode("script=exec >/dev/null 2>&1\n" + script));
        int result = spawn(
                shell("eval \"$script\"", name, arguments), environment, NEW_GROUP, lifeline[0], Descriptors::open);
        return pid(result, Posix.SHELL, ExitCodes.BALSA_FAILED);
    }

    private static List<String> shell(String script, String name, List<String> arguments) {
        return Stream.concat(Stream.of(Posix.SHELL, "-c", script, name), arguments.stream())
                .toList();
    }

    private int pid(int result, String program, int exitCode) throws StartException {
        if (result < 0) {
            throw new StartException("cannot run " + program + ": " + libc.strerror(-result), exitCode);
        }
        return result;
    }

    /** Returns the pid, or the negated error number. */
    private int spawn(
            List<String> command, List<byte[]> environment, int group, int input, Supplier<List<Integer>> closed) {
        synchronized (START_LOCK) {
            try (Arena arena = Arena.ofConfined()) {
                return spawnClosing(arena, command, environment, group, input, closed.get());
            }
        }
    }

    private int spawnClosing(
            Arena arena, List<String> command, List<byte[]> environment, int group, int input, List<Integer> closed) {
        MemorySegment argv =
                strings(arena, command.stream().map(Environment::encode).toList());
        MemorySegment envp = strings(arena, environment);
        long actions = Posix.struct(arena).address();
        long attributes = Posix.struct(arena).address();
        long noSignals = Posix.struct(arena).address();
        libc.call("posix_spawn_file_actions_init", actions);
        libc.call("posix_spawnattr_init", attributes);
        try {
            if (input != STDIN) {
                libc.call("posix_spawn_file_actions_adddup2", actions, input, STDIN);
            }
            for (int descriptor :
                    Stream.concat(closed.stream(), Stream.of(lifeline[1])).toList()) {
                // The descriptor may have been closed since it was listed, and closing a closed descriptor may make
                // posix_spawn fail. Calling dup2 onto it first ensures that it is open.
                libc.call("posix_spawn_file_actions_adddup2", actions, STDIN, descriptor);
                libc.call("posix_spawn_file_actions_addclose", actions, descriptor);
            }
            libc.call("posix_spawnattr_setflags", attributes, SETPGROUP_AND_SETSIGMASK);
            libc.call("posix_spawnattr_setpgroup", attributes, group);
            libc.call("posix_spawnattr_setsigmask", attributes, noSignals); // Java threads block SIGQUIT.
            MemorySegment pid = arena.allocate(JAVA_INT);
            long program = argv.toArray(JAVA_LONG)[0];
            int error = libc.call(
                    "posix_spawnp", pid.address(), program, actions, attributes, argv.address(), envp.address());
            return error == 0 ? pid.toArray(JAVA_INT)[0] : -error;
        } finally {
            libc.call("posix_spawnattr_destroy", attributes);
            libc.call("posix_spawn_file_actions_destroy", actions);
        }
    }

    /** Returns a null-terminated array of C strings. */
    private static MemorySegment strings(Arena arena, List<byte[]> strings) {
        long[] addresses = new long[strings.size() + 1];
        for (int i = 0; i < strings.size(); i++) {
            byte[] string = strings.get(i);
            addresses[i] = arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(string, string.length + 1))
                    .address();
        }
        return arena.allocateFrom(JAVA_LONG, addresses);
    }
}

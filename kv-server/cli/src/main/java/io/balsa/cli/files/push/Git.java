package io.balsa.cli.files.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/** Runs {@code git} to list the files below a directory. Their names are relative to it. */
final class Git {
    static final String DIRECTORY = ".git";

    /** The exit code of {@code check-ignore} for a name that is not ignored. */
    private static final int NO_MATCH = 1;

    private Git() {}

    static boolean isInRepository(Path directory) throws IOException {
        for (Path path = directory; path != null; path = path.getParent()) {
            if (Files.exists(path.resolve(DIRECTORY))) {
                return true;
            }
        }
        // A deployment hook checks a bare repository out into a directory without .git.
        String workTree = System.getenv("GIT_WORK_TREE");
        return workTree != null && directory.startsWith(Path.of(workTree).toRealPath());
    }

    /** Returns the tracked files, including those of submodules, and the submodules themselves. */
    static Set<String> tracked(Path directory) throws IOException {
        Set<String> names = new HashSet<>(list(directory, "--cached", "--recurse-submodules"));
        // That list omits a submodule that is initialized but not cloned.
        names.addAll(list(directory, "--cached"));
        return names;
    }

    /** Returns the ignored files. An ignored repository appears as its name with a slash. */
    static Set<String> ignored(Path directory) throws IOException {
        return list(directory, "--others", "--ignored", "--exclude-standard");
    }

    /** Returns whether a rule covers the directory or all names in it, by asking about a name that no rule has. */
    static boolean ignoresEverything(Path directory) throws IOException {
        return !run(directory, NO_MATCH, List.of("check-ignore", "--no-index", "any name at all"))
                .isEmpty();
    }

    private static Set<String> list(Path directory, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("ls-files", "-z"));
        arguments.addAll(List.of(options));
        return Arrays.stream(run(directory, 0, arguments).split("\0", -1))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns the output, or throws if the exit code is above {@code exitCodeMax}. */
    private static String run(Path directory, int exitCodeMax, List<String> arguments) throws IOException {
        // The repository's configuration could name any program as its monitor.
        List<String> command = new ArrayList<>(List.of("git", "-c", "core.fsmonitor="));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        if (builder.environment().containsKey("GIT_WORK_TREE")) {
            for (String name : List.of("GIT_WORK_TREE", "GIT_DIR", "GIT_INDEX_FILE")) {
                builder.environment()
                        .computeIfPresent(
                                name,
                                (same, path) -> Path.of(path).toAbsolutePath().toString());
            }
        } else {
            // In a hook, these would make Git take the directory for the top of the working tree.
            builder.environment().remove("GIT_DIR");
            builder.environment().remove("GIT_INDEX_FILE");
        }
        Process git = builder.start();
        try (InputStream output = git.getInputStream();
                InputStream errors = git.getErrorStream()) {
            git.getOutputStream().close();
            FutureTask<byte[]> message = new FutureTask<>(errors::readAllBytes);
            new Thread(message, "git-errors").start();
            String text = new String(output.readAllBytes(), UTF_8);
            if (git.waitFor() > exitCodeMax) {
                throw new IOException("git failed in " + directory + ": "
                        + new String(message.get(), UTF_8).strip().replaceAll("\\s+", " "));
            }
            return text;
        } catch (ExecutionException unreadable) {
            throw new IOException("git failed in " + directory, unreadable);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for git");
        } finally {
            git.destroy();
        }
    }
}

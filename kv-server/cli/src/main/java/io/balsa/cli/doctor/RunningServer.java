package io.balsa.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the server that uses a data directory. Looks up the lock's holder in /proc/locks, without taking the lock. */
final class RunningServer {
    private static final Path LOCKS = Path.of("/proc/locks");
    private static final int PROCESS = 4;
    private static final int FILE = 5;

    private RunningServer() {}

    /** Returns the process ID of the server that uses the directory, or {@code self} if there is none. */
    static String process(Path dataDirectory) {
        try {
            String inode = ":" + Files.getAttribute(dataDirectory.resolve("lock"), "unix:ino");
            List<String> locks = Files.readAllLines(LOCKS);
            // Example: "7: POSIX ADVISORY WRITE 4711 fe:01:262147 0 EOF"
            for (String lock : locks) {
                String[] parts = lock.split("\\s+", -1);
                if (parts.length > FILE
                        && parts[FILE].endsWith(inode)
                        && Files.exists(Path.of("/proc", parts[PROCESS]))) {
                    return parts[PROCESS];
                }
            }
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException unavailable) {
            // The lock file does not exist, or this is not Linux.
        }
        return "self";
    }
}

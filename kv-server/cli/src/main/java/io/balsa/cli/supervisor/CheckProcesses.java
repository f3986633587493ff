package io.balsa.cli.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Finds the processes that a health check has orphaned, and that this process has adopted on Linux. They are recognized
 * by an inherited environment variable, because programs such as {@code timeout} leave their process group.
 */
final class CheckProcesses {
    private static final String VARIABLE = "BALSA_CHECK_ID";
    /** The index of the session among the fields of {@code /proc/PID/stat} that follow the program's name. */
    private static final int SESSION_FIELD = 3;

    private final String id = UUID.randomUUID().toString();

    void mark(Map<String, String> environment) {
        environment.put(VARIABLE, id);
    }

    /** Kills the marked processes, and any that they start meanwhile. A daemon is a process in another session. */
    void kill(boolean withDaemons) {
        ProcessHandle self = ProcessHandle.current();
        Set<ProcessHandle> killed = new HashSet<>();
        List<ProcessHandle> found;
        do {
            found = self.descendants()
                    .filter(process -> read(process, "environ").contains(VARIABLE + "=" + id))
                    .filter(process -> withDaemons || session(process).equals(session(self)))
                    .toList();
            found.forEach(ProcessHandle::destroyForcibly);
        } while (killed.addAll(found));
    }

    private static String session(ProcessHandle process) {
        String stat = read(process, "stat");
        return stat.isEmpty() ? "" : stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1)[SESSION_FIELD];
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException exitedOrNotLinux) {
            return "";
        }
    }
}

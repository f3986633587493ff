package io.balsa.cli.supervisor;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import jnr.constants.platform.Signal;

/**
 * Tracks the process groups of a job: the group in which it started, and any that its processes have created, as
 * {@code timeout} and interactive shells do. A group that has moved to another session is treated as a daemon, unless
 * its group leader is the job's main process.
 */
final class ProcessGroups {
    private final Posix posix;

    /** Child processes that existed before the job, such as a process substitution of the calling shell. */
    private final List<ProcessHandle> unrelated =
            ProcessHandle.current().children().toList();

    private final Set<Integer> attached = new HashSet<>();
    private final Set<Integer> daemons = new HashSet<>();

    ProcessGroups(Posix posix) {
        this.posix = posix;
    }

    void add(int group) {
        if (group > 1 && group != posix.libc.getpgid(0)) {
            attached.add(group);
        }
    }

    /**
     * Looks for new process groups among this process's descendants. This is slow, because it reads the whole process
     * table.
     */
    void scan(int watchdog) {
        Set<Integer> excluded = new HashSet<>(List.of(watchdog, posix.libc.getpgid(0)));
        List<ProcessHandle> descendants = ProcessHandle.current().descendants().toList();
        // A health check starts in this process's own group, and the groups that it creates are not part of the job.
        Stream<ProcessHandle> checks = descendants.stream()
                .filter(process -> posix.libc.getpgid((int) process.pid()) == posix.libc.getpgid(0));
        Stream.concat(unrelated.stream(), checks)
                .filter(ProcessHandle::isAlive)
                .flatMap(child -> Stream.concat(Stream.of(child), child.descendants()))
                .forEach(process -> excluded.add(posix.libc.getpgid((int) process.pid())));
        for (ProcessHandle process : descendants) {
            int group = posix.libc.getpgid((int) process.pid());
            if (group > 1 && !excluded.contains(group)) {
                boolean isDaemon = posix.libc.getsid((int) process.pid()) != posix.libc.getsid(0);
                (isDaemon ? daemons : attached).add(group);
            }
        }
    }

    /** Returns the known groups that still have a process. */
    Set<Integer> alive(boolean withDaemons) {
        attached.removeIf(group -> !posix.groupExists(group));
        daemons.removeIf(group -> !posix.groupExists(group));
        Set<Integer> groups = new HashSet<>(attached);
        if (withDaemons) {
            groups.addAll(daemons);
        }
        return groups;
    }

    void signal(Signal signal, boolean withDaemons) {
        alive(withDaemons).forEach(group -> posix.signalGroup(group, signal));
    }
}

package io.balsa.report.health;

import java.util.Optional;

/** A process's limit on open files, as Linux reports it: a number, or {@code unlimited}. */
public record OpenFileLimit(String files) {
    /** The file descriptors for files, peer connections and the reserve of client connections. */
    public static final int OTHER_FILES = 1_000;

    private static final int OTHER_FILES_MIN = 200;
    private static final int CONNECTIONS_MIN = 12_000;

    public static Optional<OpenFileLimit> of(ControlGroup group) {
        return group.lines("proc/" + group.process() + "/limits")
                .filter(line -> line.startsWith("Max open files"))
                .map(line -> new OpenFileLimit(
                        line.replaceFirst("Max open files +", "").replaceFirst(" .*", "")))
                .findFirst();
    }

    /** Returns the number of client connections that the limit allows. */
    public long connections() {
        return Math.max(1, limit() - otherFiles());
    }

    /** Returns the file descriptors that are kept for other uses. A low limit keeps fewer than {@link #OTHER_FILES}. */
    public int otherFiles() {
        return Math.clamp(limit() / 4, OTHER_FILES_MIN, OTHER_FILES);
    }

    private long limit() {
        return files.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(files);
    }

    /** Returns a finding if the limit is too low for a server. */
    public Optional<Finding> finding(String where) {
        if (connections() >= CONNECTIONS_MIN) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        "few-open-files",
                        where,
                        "the limit on open files is " + files + ", so a server accepts at most " + connections()
                                + " client connections",
                        "Raise the hard limit to 65536, with LimitNOFILE in the server's systemd unit, or with nofile in /etc/security/limits.conf or the container's settings."));
    }
}

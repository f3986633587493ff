package io.balsa.health;

import java.util.Optional;

/** A process's limit on open files, as Linux reports it: a number, or {@code unlimited}. */
public record OpenFileLimit(String files) {
    /** The file descriptors needed for 12,000 client connections, plus files and peer connections. */
    private static final int FILES_MIN = 13_000;

    public static Optional<OpenFileLimit> of(ControlGroup group) {
        return group.lines("proc/" + group.process() + "/limits")
                .filter(line -> line.startsWith("Max open files"))
                .map(line -> new OpenFileLimit(
                        line.replaceFirst("Max open files +", "").replaceFirst(" .*", "")))
                .findFirst();
    }

    /** Returns a finding if the limit is too low for a server. */
    public Optional<Finding> finding(String where) {
        if (files.equals("unlimited") || Long.parseLong(files) >= FILES_MIN) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        "few-open-files",
                        where,
                        "the limit on open files is " + files
                                + ", but a server accepts up to 12,000 client connections",
                        "Raise the hard limit to 65536, with LimitNOFILE in the server's systemd unit, or with nofile in /etc/security/limits.conf or the container's settings."));
    }
}

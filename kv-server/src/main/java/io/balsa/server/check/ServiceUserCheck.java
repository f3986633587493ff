package io.balsa.server.check;

import io.balsa.base.logging.ShellWords;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Warns of configured files that the data directory's owner cannot read. Runs only as root, because root can read every
 * file and the other checks would miss the problem.
 */
public final class ServiceUserCheck {
    private ServiceUserCheck() {}

    public static void run(ServerConfig config, StartupReport report) {
        PosixFileAttributes directory = attributes(config.dataDirectory());
        if (!"root".equals(System.getProperty("user.name"))
                || directory == null
                || directory.owner().getName().equals("root")) {
            return;
        }
        String user = directory.owner().getName();
        for (Path file : files(config)) {
            PosixFileAttributes attributes = attributes(file);
            if (attributes != null && !isReadable(attributes, directory)) {
                report.warning(
                        "unusable-file",
                        file.toString(),
                        "the file is not readable by " + user + ", the owner of the data directory",
                        "Run 'chown " + user + " " + file + "', or repeat this check as the server's user.");
            }
        }
    }

    /** Returns a warning if root has created a store in another user's directory, or in a new subdirectory of it. */
    public static Optional<String> ownerWarning(Path dataDirectory) {
        if ("root".equals(System.getProperty("user.name"))) {
            for (Path path = dataDirectory.toAbsolutePath(); path != null; path = path.getParent()) {
                PosixFileAttributes directory = attributes(path);
                String user = directory == null ? "root" : directory.owner().getName();
                if (!user.equals("root")) {
                    return Optional.of(
                            "Warning: the new files belong to root. If the server runs as " + user + ", first run: "
                                    + ShellWords.command("chown", "-R", user + ":", dataDirectory.toString()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isReadable(PosixFileAttributes file, PosixFileAttributes user) {
        if (file.owner().equals(user.owner())) {
            return file.permissions().contains(PosixFilePermission.OWNER_READ);
        }
        return file.permissions()
                .contains(
                        file.group().equals(user.group())
                                ? PosixFilePermission.GROUP_READ
                                : PosixFilePermission.OTHERS_READ);
    }

    private static Set<Path> files(ServerConfig config) {
        Set<Path> files = new LinkedHashSet<>();
        addFiles(config.tls().http(), files);
        addFiles(config.tls().raft(), files);
        if (config.access().operatorToken() != null) {
            files.add(config.access().operatorToken());
        }
        return files;
    }

    private static void addFiles(@Nullable TlsConfig tls, Set<Path> files) {
        if (tls != null) {
            files.add(tls.certificate());
            files.add(tls.key());
            if (tls.caFile() != null) {
                files.add(tls.caFile());
            }
        }
    }

    private static @Nullable PosixFileAttributes attributes(Path path) {
        try {
            return Files.readAttributes(path, PosixFileAttributes.class);
        } catch (IOException | UnsupportedOperationException missing) {
            return null;
        }
    }
}

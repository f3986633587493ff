package io.balsa.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import org.jspecify.annotations.Nullable;

/** Files with secrets, which not everybody may read. */
public final class PrivateFile {
    private PrivateFile() {}

    /**
     * Refuses one that every user of this machine may read.
     *
     * @param secret what is in it, like "private key"
     * @throws IOException with a message that says how to put that right
     */
    public static void check(Path path, String secret) throws IOException {
        String complaint = complaint(path, secret);
        if (complaint != null) {
            throw new IOException(complaint);
        }
    }

    /** Null: there is none, or no such file, which the next look says. */
    static @Nullable String complaint(Path path, String secret) {
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        try {
            return view != null && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)
                    ? path + " contains a " + secret + " but is world-readable; run: chmod o-rwx " + path
                    : null;
        } catch (IOException gone) {
            return null;
        }
    }
}

package io.balsa.base.platform;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Decides where the bundled native libraries are unpacked, and how they receive file names. */
public final class NativeLibraries {
    /** A younger file may belong to a process that is about to load it. */
    private static final long LEFTOVER_MILLIS_MIN = TimeUnit.MINUTES.toMillis(10);

    private NativeLibraries() {}

    /**
     * Makes the libraries unpack into {@code preferred}, unless they are already configured. Windows cannot delete a
     * loaded library, so there they go to the user's temporary directory.
     */
    public static void unpackInto(Path preferred) throws IOException {
        configure(Platform.CURRENT == Platform.WINDOWS ? temporaryDirectory() : preferred);
    }

    /** Returns the directory for Windows, and deletes the libraries that earlier processes had to leave in it. */
    private static Path temporaryDirectory() throws IOException {
        Path directory = Files.createDirectories(Path.of(System.getProperty("java.io.tmpdir", ""), "balsa-native"));
        for (File library : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
            if (System.currentTimeMillis() - library.lastModified() > LEFTOVER_MILLIS_MIN) {
                var _ = library.delete(); // Fails while the library is loaded.
            }
        }
        return directory;
    }

    private static void configure(Path directory) {
        for (String property : List.of("lmdbjava.extract.dir", "jffi.extract.dir", "io.netty.native.workdir")) {
            setDefault(property, directory.toString());
        }
        // Keep Netty's library on disk. A deleted file that is still in use when the file system fails may require a
        // manual repair of that file system.
        setDefault("io.netty.native.deleteLibAfterLoading", "false");
    }

    private static void setDefault(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}

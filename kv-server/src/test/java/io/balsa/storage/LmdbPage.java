package io.balsa.storage;

import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.lmdb.Environments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lmdbjava.Env;

/** LMDB's page size on this system, usually 4 KiB. */
public final class LmdbPage {
    public static final int BYTES = bytes();

    private static final long MAP_BYTES = 1 << 20;

    private LmdbPage() {}

    private static int bytes() {
        try {
            Path directory = Files.createTempDirectory("balsa-page");
            try (Env<ByteBuffer> env = Environments.open(directory, MAP_BYTES, MAP_BYTES)) {
                return env.stat().pageSize;
            } finally {
                DataDirectory.clear(directory);
                Files.delete(directory);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}

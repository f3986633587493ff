package io.balsa.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.storage.datadir.UnreadableFileException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.LmdbException;

final class EnvironmentsTest {
    /** More than any processor can address. */
    private static final long TOO_MANY_BYTES = 1L << 60;

    @Test
    void aMapThatDoesNotFitIsBlamedOnTheAddressSpace(@TempDir Path directory) {
        assertThatThrownBy(() -> Environments.open(directory, TOO_MANY_BYTES, TOO_MANY_BYTES))
                .hasMessageContaining("too little address space")
                .hasMessageNotContaining("disk");
    }

    @Test
    void tooManyOpenFilesAreNeitherADiskFailureNorDamage() {
        Path file = Path.of("data.mdb");
        assertThat(Environments.failed(file, "opening", new LmdbException("Platform constant error code: EMFILE")))
                .hasMessageContaining("ulimit -n")
                .hasMessageNotContaining("disk");
        assertThat(UnreadableFileException.of(file, new FileSystemException("data.mdb", null, "Too many open files")))
                .hasMessageContaining("ulimit -n")
                .isNotInstanceOf(UnreadableFileException.class);
    }
}

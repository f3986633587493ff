package io.balsa.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class AtomicFileTest {
    @TempDir
    Path directory;

    private AtomicFile file(String mode) {
        return new AtomicFile(directory.resolve("file"), ".new", mode, AtomicFile.Flush.CONTENT_AND_NAME);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void leftoverDraftPassesOnNeitherItsContentNorItsMode() throws IOException {
        AtomicFile file = file("rw-------");
        Files.write(file.draft(), new byte[50_000]);
        byte[] bytes = new byte[20_000];
        new Random(1).nextBytes(bytes);
        file.write(bytes);
        assertThat(file.path()).hasBinaryContent(bytes);
        assertThat(Files.getPosixFilePermissions(file.path())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(file.draft()).doesNotExist();
    }

    @Test
    void failedWriteKeepsTheFileAndFreesTheDraft() throws IOException {
        AtomicFile file = file(AtomicFile.DEFAULT_MODE);
        Files.writeString(file.path(), "old");
        assertThatIOException()
                .isThrownBy(() -> file.write(out -> {
                    out.write('n');
                    throw new IOException("No space left on device");
                }))
                .withMessage("No space left on device");
        assertThat(file.path()).hasContent("old");
        assertThat(file.draft()).doesNotExist();
    }
}

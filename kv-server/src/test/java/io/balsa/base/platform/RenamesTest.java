package io.balsa.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

final class RenamesTest {
    private int attempts;

    private Renames.Attempt failingTwice(IOException failure) {
        return () -> {
            if (++attempts <= 2) {
                throw failure;
            }
        };
    }

    @Test
    void denialIsRetriedUntilTheRenameSucceeds() throws IOException {
        Renames.retry(5, failingTwice(new AccessDeniedException("f")));
        assertThat(attempts).isEqualTo(3);
    }

    @Test
    void lastDenialIsThrown() {
        assertThatThrownBy(() -> Renames.retry(2, failingTwice(new AccessDeniedException("f"))))
                .isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void otherFailuresAreNotRetried() {
        assertThatThrownBy(() -> Renames.retry(5, failingTwice(new NoSuchFileException("f"))))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void sharingViolationIsRetried() throws IOException {
        Renames.retry(5, failingTwice(new FileSystemException("f", "g", "it is being used by another process")));
        assertThat(attempts).isEqualTo(3);
    }
}

package io.balsa.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.lmdbjava.Meta;

final class LmdbVersionTest {
    @Test
    void theBundledLibraryHasTheReleasedFileFormat() {
        Meta.Version version = Meta.version();
        assertThat(version.major + "." + version.minor)
                .as("LMDB's version; see docs/internals/dependencies.md")
                .isEqualTo("0.9");
    }
}

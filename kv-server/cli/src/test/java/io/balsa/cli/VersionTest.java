package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.Test;

final class VersionTest {
    private final Properties git = new Properties();

    @Test
    void namesTheCommitAndUncommittedChanges() {
        git.setProperty("git.commit.id.abbrev", "0123abcd");
        git.setProperty("git.dirty", "false");
        assertThat(Version.describe("0.2.0", git)).isEqualTo("balsa 0.2.0 (commit 0123abcd)");
        git.setProperty("git.dirty", "true");
        assertThat(Version.describe("0.2.0", git)).isEqualTo("balsa 0.2.0 (commit 0123abcd, modified)");
    }

    @Test
    void omitsTheCommitOfABuildOutsideAGitRepository() {
        assertThat(Version.describe("0.2.0", git)).isEqualTo("balsa 0.2.0");
    }
}

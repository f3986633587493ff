package io.balsa.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class ShellWordsTest {
    @Test
    void quotedWordsRoundTripThroughAShell() throws Exception {
        String[] words = {"data/n 2", "it's", "$HOME", "a\"b", "*", "", "~", "a\\b", "x;y", "#"};
        Process shell = new ProcessBuilder("sh", "-c", "printf '%s|' " + ShellWords.command(words)).start();
        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(String.join("|", words) + "|");
    }

    @Test
    void safeWordsAreNotQuoted() {
        assertThat(ShellWords.command("balsa", "server", "--data-dir", "data/n2", "--raft", "127.0.0.1:9082"))
                .isEqualTo("balsa server --data-dir data/n2 --raft 127.0.0.1:9082");
    }
}

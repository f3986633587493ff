package io.balsa.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WideArgumentsTest {
    private static final List<String> CHANGED = List.of("put", "a.txt", "b.txt", "??");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java -jar b.jar",
                "\"C:\\Program Files\\java.exe\"  -Da=\"b c\" -jar -Xmx1g \"my b.jar\"",
                "java -cp lib\\* io.balsa.Main"
            })
    void argumentsArriveAsTyped(String launcher) {
        for (String key : List.of("東京", "Ā", "😀", "*.txt", "a?")) {
            assertThat(WideArguments.recover(CHANGED, launcher + " put\t" + key + " -jar @x "))
                    .containsExactly("put", key, "-jar", "@x");
        }
    }

    /** The first six lines are the examples in "Parsing C command-line arguments". */
    @Test
    void quotesAndBackslashesFollowMicrosoftsRules() {
        assertSplit("'a b c' d e", "a b c", "d", "e");
        assertSplit("'ab/'c' '//' d", "ab'c", "/", "d");
        assertSplit("a///b d'e f'g h", "a///b", "de fg", "h");
        assertSplit("a///'b c d", "a/'b", "c", "d");
        assertSplit("a////'b c' d e", "a//b c", "d", "e");
        assertSplit("a'b'' c d", "ab' c d");
        assertSplit("'' a/ ''", "", "a/", "");
    }

    /** For legibility, the arguments have apostrophes for quotes and slashes for backslashes. */
    private static void assertSplit(String line, String... words) {
        List<String> typed = WideArguments.recover(
                CHANGED, "java -jar b.jar * " + line.replace('\'', '"').replace('/', '\\'));
        assertThat(typed.stream().skip(1).map(word -> word.replace('"', '\'').replace('\\', '/')))
                .containsExactly(words);
    }

    @Test
    void withAnArgumentFileOnlyArgumentsThatCannotHaveChangedAreAccepted() {
        assertThat(WideArguments.recover(List.of("get", "k"), "java @options k"))
                .containsExactly("get", "k");
        assertThatThrownBy(() -> WideArguments.recover(List.of("get", "A"), "java @options Ā"))
                .hasMessageContaining("not in an argument file");
        assertThatThrownBy(() -> WideArguments.recover(List.of("get", "\uFFFD"), "java @options"))
                .hasMessageContaining("not in an argument file");
    }

    @Test
    void halfASurrogatePairIsRejected() {
        assertThatThrownBy(() -> WideArguments.recover(CHANGED, "java -jar b.jar get \uD83D"))
                .hasMessageContaining("not valid Unicode");
    }
}

package io.balsa.cli.files.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The syntax of {@code --exclude}. */
final class ExclusionsTest {
    @ParameterizedTest
    @CsvSource({
        "*.md, a.md sub/b.md a.md/x .md, a.mdx amd",
        "tmp, tmp tmp/ a/tmp/b, tmp2 atmp",
        "tmp/, tmp/ a/tmp/b, tmp a/tmp",
        "/tmp, tmp tmp/a, a/tmp",
        "./tmp, tmp/a, a/tmp",
        "a/*.c, a/b.c, a/b/c.c x/a/b.c",
        "a/**/b, a/b a/x/y/b, a/xb",
        "**/b, b x/b, xb",
        "a/**, a/ a/b a/b/c, a",
        "?.[a-c], я.b, xx.b x.d",
        "[!a]x, bx, ax b/x",
        "\\*(+$, *(+$, a(+$"
    })
    void matchesAsGitDoes(String glob, String matching, String others) {
        Exclusions exclusions = new Exclusions(List.of(glob));
        assertThat(matching.split(" ", -1)).allMatch(exclusions::match);
        assertThat(others.split(" ", -1)).noneMatch(exclusions::match);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "!keep", "[a", "[z-a]", "[[:digit:]]"})
    void rejectsWhatItWouldMisread(String glob) {
        assertThatIllegalArgumentException().isThrownBy(() -> new Exclusions(List.of(glob)));
    }
}

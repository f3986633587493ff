package io.balsa.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LockCheckerTest {
    private static LockHold hold(long fence, long asked, long got, long gave, Long... writes) {
        return new LockHold(1, "a", fence, asked, got, gave, List.of(writes));
    }

    @Test
    void acceptsSequentialLockHolders() {
        assertThat(LockChecker.violations(List.of(
                        hold(3, 0, 10, 20, 4L, 5L),
                        hold(6, 5, 21, 30, 7L),
                        hold(8, 25, 40, 40), // Lost before it was of any use.
                        hold(9, 26, 41, 50, 10L))))
                .isEmpty();
    }

    @Test
    void detectsOverlappingLockHolders() {
        assertThat(LockChecker.violations(List.of(hold(3, 0, 10, 50), hold(6, 5, 12, 15), hold(7, 5, 30, 60))))
                .singleElement()
                .asString()
                .contains("Two clients held the same lock", "fencing token 3", "fencing token 6");
    }

    @Test
    void detectsDecreasingOrDuplicateFencingTokens() {
        assertThat(LockChecker.violations(List.of(hold(9, 0, 10, 11), hold(10, 12, 13, 14), hold(4, 20, 21, 22))))
                .singleElement()
                .asString()
                .contains("smaller fencing token", "fencing token 4");
        assertThat(LockChecker.violations(List.of(hold(9, 0, 10, 11), hold(9, 12, 13, 14))))
                .singleElement()
                .asString()
                .contains("the same fencing token");
    }

    @Test
    void detectsAWriteAppliedWithAStaleFencingToken() {
        assertThat(LockChecker.violations(List.of(hold(3, 0, 10, 20, 4L, 12L), hold(6, 5, 21, 30, 11L))))
                .singleElement()
                .asString()
                .contains("revision 12", "fencing token 3", "fencing token 6");
    }
}

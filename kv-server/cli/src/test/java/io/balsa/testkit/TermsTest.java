package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The client does not violate these rules, so only this test shows that they are checked. */
final class TermsTest {
    @Test
    void termsThatOverlapResumeOrReuseATokenAreReported() {
        Terms terms = new Terms();
        AtomicBoolean isAlive = new AtomicBoolean(true);
        terms.begin(1, isAlive::get);
        terms.begin(2, isAlive::get);
        terms.begin(2, isAlive::get);
        isAlive.set(false);
        assertThat(terms.poll()).isFalse();
        isAlive.set(true);
        terms.poll();

        assertThat(terms.violations())
                .containsExactly(
                        "2 began during 1",
                        "2 began after 2",
                        "1 is alive after its loss",
                        "2 is alive after its loss");
    }
}

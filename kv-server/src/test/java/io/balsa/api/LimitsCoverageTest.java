package io.balsa.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.support.RoutePermission;
import io.balsa.limits.Cases;
import org.junit.jupiter.api.Test;

final class LimitsCoverageTest {
    @Test
    void theLimitsSuiteHasACaseForEveryRoute() {
        assertThat(Cases.routes())
                .containsExactlyInAnyOrderElementsOf(RoutePermission.table().keySet());
    }
}

package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class RenewalBudgetTest {
    @Test
    void leaseRenewalsHaveAnInFlightLimitSeparateFromOtherRequests() {
        Admission admission = new Admission(100, 1_000, new RefusalLog());
        admission.enterMore(100);
        admission.enterRenewals(50);
        assertThatThrownBy(() -> admission.enterRenewals(1)).isInstanceOf(OverloadException.class);
        admission.leaveRenewals(50);
        admission.enterRenewals(50);
        assertThat(admission.requests()).isEqualTo(100);
    }
}

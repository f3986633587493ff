package io.balsa.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FleetTableTest {
    private final FleetTable table = new FleetTable();

    @Test
    void aCellHasACountOrAMedianOrADash() {
        table.add("Lost", "balsa", 1_200L);
        table.add("Lost", "etcd", 0L);
        List.of(30.0, 10.0, 20.0).forEach(millis -> table.add("Change", "balsa", millis));
        assertThat(table.markdown(List.of("balsa", "etcd"))).isEqualTo("""
                |        | balsa            | etcd |
                |--------|------------------|------|
                | Lost   | 1,200            | 0    |
                | Change | 20.0 (10.0–30.0) | –    |
                """);
    }

    @Test
    void theDataFileHasEachSampleAsAPlainNumber() {
        table.add("Change, ms", "balsa, 1,000", 1_234.5);
        table.add("Change, ms", "balsa, 1,000", 7.0);
        assertThat(table.csv()).isEqualTo("""
                row,fleet,value
                "Change, ms","balsa, 1,000",1234.500
                "Change, ms","balsa, 1,000",7.000
                """);
    }
}

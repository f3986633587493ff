package io.balsa.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class UsageTest {
    @Test
    void parsesCpuTimeAfterProcessNameWithSpacesAndParentheses() {
        String stat = "42 (a) b (c) S 1 42 42 0 -1 4194304 100 0 0 0 150 50 7 8 20 0 9 0 100 1000 10";
        assertThat(Usage.cpuSeconds(stat)).isEqualTo(2.0);
    }

    @Test
    void parsesAProcStatusFieldByName() {
        assertThat(Usage.field("VmHWM:\t  99 kB\nVmRSS:\t  123456 kB\n", "VmRSS:"))
                .isEqualTo(123_456);
    }

    @Test
    void separatesAnonymousFromFileBackedMemory() {
        String status = "VmRSS:\t 7 kB\nRssAnon:\t 1 kB\nRssFile:\t 2 kB\nRssShmem:\t 4 kB\n";
        Usage usage = Usage.parse("1 (a) S 0 0 0 0 0 0 0 0 0 0 100 0 0", status, "write_bytes: 9\n");
        assertThat(usage).isEqualTo(new Usage(1, 1024, 6 * 1024, 9));
        assertThat(usage.residentBytes()).isEqualTo(7 * 1024);
        assertThat(usage.plus(usage).since(usage)).isEqualTo(new Usage(1, 2 * 1024, 12 * 1024, 9));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void measuresCpuAndMemoryOfThisProcess() throws IOException {
        Usage usage = Usage.ofThisProcess();
        assertThat(usage.cpuSeconds()).isPositive();
        assertThat(usage.residentBytes()).isGreaterThan(1 << 20);
    }
}

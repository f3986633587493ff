package io.balsa.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.process.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The setting {@code BALSA_TEST_PORTS}. */
@Timeout(120)
final class PortRangeIT {
    private static final String SETTING = "BALSA_TEST_PORTS";
    private static final int SIZE = 50;

    private final String configured = System.getProperty(SETTING, "");
    private final List<Integer> taken = new ArrayList<>();

    @AfterEach
    void restore() {
        Ports.release(taken);
        if (configured.isEmpty()) {
            System.clearProperty(SETTING);
        } else {
            System.setProperty(SETTING, configured);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            27000       | must have the form FIRST-LAST
            27000-x     | must have the form FIRST-LAST
            27999-27000 | must be ascending, and within 1024-65535
            80-8000     | must be ascending, and within 1024-65535
            65000-65536 | must be ascending, and within 1024-65535
            27000-27048 | is too small; it must have at least 50 ports
            """)
    void invalidRangeIsRejectedWithTheReason(String range, String reason) {
        System.setProperty(SETTING, range);

        assertThatThrownBy(() -> TestCluster.start(1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(SETTING, range, reason);
    }

    @Test
    void clustersStayInTheRangeAndReuseItsPorts() throws IOException {
        List<Integer> free = leaveFree(4);

        assertThatThrownBy(() -> TestCluster.start(2))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContainingAll("only 4 of 8 ports", "is exhausted", SETTING);
        for (int round = 0; round < 2; round++) {
            try (TestCluster cluster = TestCluster.start(1)) {
                assertThat(URI.create(cluster.url("n1")).getPort()).isIn(free);
                assertThat(cluster.newClient().get("key")).isEmpty();
                assertThatThrownBy(cluster::newClient).hasMessageContaining("is exhausted");
            }
        }
    }

    @Test
    void clusterThatFailsToStartFreesItsPorts() throws IOException {
        List<Integer> free = leaveFree(3);
        // Fails the creation of the thread that starts the server.
        ThreadLocal<Boolean> noThreads = new InheritableThreadLocal<>() {
            @Override
            protected Boolean childValue(Boolean parent) {
                if (StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getMethodName().equals("heal")))) {
                    throw new IllegalStateException("no thread");
                }
                return parent;
            }
        };
        noThreads.set(true);
        try {
            assertThatThrownBy(() -> TestCluster.start(1)).hasMessage("no thread");
        } finally {
            noThreads.remove();
        }

        assertThat(Ports.free(3)).hasSameElementsAs(free);
    }

    @Test
    void linkThatFailsToOpenFreesItsPorts() throws IOException {
        List<Integer> free = leaveFree(2);
        List<Integer> failingServers = new AbstractList<>() {
            @Override
            public Integer get(int index) {
                throw new IllegalStateException("no socket");
            }

            @Override
            public int size() {
                return 2;
            }
        };

        assertThatThrownBy(() -> new ClientLink(failingServers)).hasMessage("no socket");

        assertThat(Ports.free(2)).hasSameElementsAs(free);
    }

    /** Selects the smallest range around ports that this JVM has reserved, and takes all of its other ports. */
    private List<Integer> leaveFree(int count) throws IOException {
        taken.addAll(Ports.free(2 * SIZE));
        int first = taken.get(SIZE) / SIZE * SIZE;
        System.setProperty(SETTING, first + "-" + (first + SIZE - 1));
        List<Integer> free = taken.stream()
                .filter(port -> port >= first && port < first + SIZE)
                .limit(count)
                .toList();
        Ports.release(free);
        return free;
    }
}

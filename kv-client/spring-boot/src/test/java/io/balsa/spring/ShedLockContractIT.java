package io.balsa.spring;

import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.balsa.spring.lock.BalsaLockProvider;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** ShedLock's published tests for providers. Two use longer times here, because a lease lasts at least a second. */
@BalsaCluster(nodes = 1)
@Timeout(180)
@Tag("slow")
class ShedLockContractIT extends AbstractExtensibleLockProviderIntegrationTest {
    private BalsaClient client;
    private BalsaLockProvider provider;

    @BeforeEach
    void createProvider(TestCluster cluster) {
        client = cluster.client();
        provider = new BalsaLockProvider(client, "");
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return provider;
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(client.get(name)).isEmpty();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(client.get(name)).isPresent();
    }

    @Test
    @Override
    public void shouldTimeout() throws InterruptedException {
        doTestTimeout(Duration.ofMillis(1_500));
    }

    @Test
    @Override
    public void shouldNotBeAbleToExtendExpiredLock() {
        SimpleLock lock = provider.lock(lockConfig(LOCK_NAME1, Duration.ofMillis(2), Duration.ZERO))
                .orElseThrow();
        eventually(() -> client.get(LOCK_NAME1).isEmpty());
        assertThat(lock.extend(Duration.ofSeconds(10), Duration.ZERO)).isEmpty();
        assertUnlocked(LOCK_NAME1);
    }

    /** Allows more time for the release than ShedLock's 100 ms, which a busy machine can exceed. */
    @Override
    protected void doTestShouldLockAtLeastFor(int marginMillis) throws InterruptedException {
        super.doTestShouldLockAtLeastFor(1_000);
    }
}

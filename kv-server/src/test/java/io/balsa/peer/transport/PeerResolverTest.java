package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerResolverTest {
    private final AtomicInteger seconds = new AtomicInteger();

    private long nanos() {
        return TimeUnit.SECONDS.toNanos(seconds.get());
    }

    /** The address changes every second, and its last byte is the time of the uncached lookup. */
    @ParameterizedTest
    @CsvSource({"balsa-0.balsa-servers, 1", "db2a, 5", "db2, 10", "n1, 20"})
    void aChangedAddressIsNoticedDespiteTheJvmCache(String host, int withinSeconds) {
        Map<String, Integer> cachedAt = new ConcurrentHashMap<>();
        PeerResolver resolver = new PeerResolver(
                name -> InetAddress.getAllByName(
                        "127.0.0." + cachedAt.merge(name, seconds.get(), (then, now) -> now - then > 30 ? now : then)),
                this::nanos);
        while (seconds.incrementAndGet() < 100) {
            int lookedUpAt = Integer.parseInt(resolver.resolve(host).join().replace("127.0.0.", ""));
            assertThat(seconds.get() - lookedUpAt).isLessThan(withinSeconds);
        }
    }

    @Test
    void aCaseSensitiveResolverWorksAndFailuresNameTheOriginalHost() {
        PeerResolver resolver = new PeerResolver(
                name -> {
                    if (!name.equals("known")) {
                        throw new UnknownHostException(name);
                    }
                    return InetAddress.getAllByName("127.0.0.7");
                },
                this::nanos);
        while (seconds.incrementAndGet() < 5) {
            assertThat(resolver.resolve("known").join()).isEqualTo("127.0.0.7");
            assertThatThrownBy(resolver.resolve("other")::join).hasRootCauseMessage("other");
        }
    }

    @Test
    void aHungLookupIsSharedAndBlocksNeitherItsCallerNorOtherNames() throws UnknownHostException {
        CompletableFuture<InetAddress[]> late = new CompletableFuture<InetAddress[]>().orTimeout(1, TimeUnit.MINUTES);
        PeerResolver resolver = new PeerResolver(
                name -> name.equals("hung") ? late.join() : InetAddress.getAllByName("127.0.0.7"), this::nanos);
        CompletableFuture<String> hung = resolver.resolve("hung");
        assertThat(resolver.resolve("other").join()).isEqualTo("127.0.0.7");
        assertThat(resolver.resolve("hung")).isSameAs(hung).isNotDone();

        late.complete(InetAddress.getAllByName("127.0.0.8"));
        assertThat(hung.join()).isEqualTo("127.0.0.8");
    }
}

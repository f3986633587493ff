package io.balsa.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HostAddressesTest {
    @Test
    void cachedResultIsRejectedWhileALookupPastTheCacheContradictsIt() throws Exception {
        List<InetAddress> old = List.of(InetAddress.getAllByName("127.0.0.1"));
        List<InetAddress> moved = List.of(InetAddress.getAllByName("127.0.0.2"));
        HostAddresses addresses = new HostAddresses();
        assertThat(addresses.acceptLookup(old, false)).isTrue();
        assertThat(addresses.acceptLookup(moved, true)).isTrue();
        assertThat(addresses.acceptLookup(old, false)).isFalse();

        assertThat(addresses.acceptLookup(old, true))
                .as("the server moves back")
                .isTrue();
        assertThat(addresses.acceptLookup(old, false)).isTrue();

        assertThat(addresses.acceptLookup(moved, true)).isTrue();
        assertThat(addresses.acceptLookup(moved, false))
                .as("the cache entry expires")
                .isTrue();
    }
}

package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.support.OneLine;
import io.balsa.port.admission.ProtectedMode.Clients;
import io.balsa.port.admission.ProtectedMode.Rejection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProtectedModeTest {
    private boolean authenticates;
    private boolean isReady = true;
    private final ProtectedMode mode = new ProtectedMode(
            Clients.LOOPBACK, List.of("Proxy.example"), List.of(), () -> authenticates, () -> isReady);

    @ParameterizedTest
    @NullSource
    @ValueSource(
            strings = {
                "127.0.0.1",
                "10.0.0.1:8081",
                "[::1]:8081",
                "localhost",
                "LOCALHOST.:8081",
                "balsa.localhost",
                "proxy.example:443",
                "proxy.example."
            })
    void localClientIsServedByAnAddressOrAKnownName(String host) {
        assertThat(mode.check(true, host, _ -> false)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "site.example",
                "127.0.0.1.site.example:8081",
                "localhost.site.example",
                "notlocalhost",
                "a.proxy.example",
                "proxy.example.site.example",
                "1a"
            })
    void otherNameIsRejectedUntilAuthenticationIsOn(String host) {
        assertThat(mode.check(true, host, _ -> false)).isEqualTo(Rejection.FOREIGN_HOST);
        assertThat(Rejection.FOREIGN_HOST.message(host)).contains(host, "--allowed-hosts");
        authenticates = true;
        assertThat(mode.check(true, host, _ -> false)).isNull();
    }

    @Test
    void rejectionOfAProxyQuotesTheHostAsTheOptionAcceptsIt() {
        assertThat(Rejection.FORWARDED.message("127.0.0.1:8081")).contains("(Host: 127.0.0.1)");
        assertThat(Rejection.FORWARDED.message("[::1]:8081")).contains("(Host: [::1])");
    }

    @Test
    void remoteClientIsRejectedWithBothRemediesUntilAuthenticationIsOn() {
        assertThat(mode.check(false, null, _ -> false)).isEqualTo(Rejection.REMOTE_CLIENT);
        assertThat(Rejection.REMOTE_CLIENT.message(null)).contains("--auth ", "--allow-unauthenticated");
        authenticates = true;
        assertThat(mode.check(false, null, _ -> false)).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void javaClientQuotesTheCompleteMessage(Rejection rejection) {
        String message = rejection.message("balsa.staging.example.com:8443");
        assertThat(OneLine.ofReason(message)).isEqualTo(message);
    }

    @Test
    void rejectionIsTransientWhileTheServerMayNotKnowThatAuthenticationIsOn() {
        isReady = false;
        assertThat(mode.check(false, null, _ -> false)).isEqualTo(Rejection.NOT_READY);
        assertThat(mode.check(true, "site.example", _ -> false)).isEqualTo(Rejection.NOT_READY);
        assertThat(mode.check(true, "localhost", _ -> false)).isNull();
    }

    @Test
    void serverThatCatchesUpDuringTheCheckServesTheClient() {
        ProtectedMode catchingUp = new ProtectedMode(Clients.LOOPBACK, null, null, () -> authenticates, () -> {
            authenticates = true;
            return true;
        });
        assertThat(catchingUp.check(false, null, _ -> false)).isNull();
    }
}

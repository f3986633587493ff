package io.balsa.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EndpointTest {
    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:8081, http://127.0.0.1:8081",
        "' http://Node1:8081/ ', http://node1:8081",
        "HTTP://node1, http://node1:80",
        "HTTPS://Node1, https://node1:443",
        "https://[::1]:8081/, https://[::1]:8081",
        "http://balsa_n1:8081, http://balsa_n1:8081",
        "http://bücher.example:8081, http://xn--bcher-kva.example:8081",
        "http://[::1]:8081, http://[::1]:8081",
        "http://[::FFFF:127.0.0.1]:8081, http://[::ffff:127.0.0.1]:8081",
    })
    void endpointIsAHostAndAPort(String written, String url) {
        assertThat(Endpoint.parse(written)).hasToString(url);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http://a:1,http://b:1 | contains a comma",
                "127.0.0.1:8081 | does not begin with http://",
                "a | does not begin with http://",
                "ftp://a | does not begin with http://",
                "'' | empty",
                "http:// | no host",
                "http://:81 | no host",
                "http://a:0 | port 0",
                "http://a:99999999999 | port 99999999999",
                "http://a:81/v1/kv | '/v1/kv' after the host and port",
                "…@a:81 | credentials in the URL",
                "http://a b:81 | 'a b' is not a valid host name",
                "http://[::1:81 | '[::1:81' is not host:port",
                "http://[1::2::3]:81 | not a valid IPv6 address",
                "http://[127.0.0.1]:81 | not a valid IPv6 address",
                "http://[::1%25nosuch0]:81 | nosuch0",
            })
    void malformedEndpointIsRejectedWithTheReason(String written, String reason) {
        assertThatThrownBy(() -> Endpoint.parse(written))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("endpoint '" + written + "'")
                .hasMessageContaining(reason)
                .hasMessageContaining("looks like http://127.0.0.1:8081");
    }

    @Test
    void redirectLocationAcceptsHostNamesWithUnderscores() {
        assertThat(Endpoint.ofLocation("http://balsa_n1:8081/v1/kv/a?timeout=1s"))
                .hasToString("http://balsa_n1:8081");
        assertThat(Endpoint.ofLocation("https://balsa:8081/v1/kv/a")).hasToString("https://balsa:8081");
        assertThat(Endpoint.ofLocation("/v1/kv/a")).isNull();
    }

    @Test
    void ipv6ZoneIdIsOmittedFromTheAuthority() {
        Endpoint endpoint = Objects.requireNonNull(Endpoint.ofLocation("http://[::1%25lo]:8081"));
        assertThat(endpoint.authority()).isEqualTo("[::1]:8081");
    }

    @ParameterizedTest
    @CsvSource({
        "https://a.example.:1, a.example",
        "https://[::1]:1, ::1",
        "https://[::1%25lo]:1, ::1",
        "https://10.0.0.1, 10.0.0.1",
    })
    void hostForCertificateChecksHasNoBracketsZoneIdOrTrailingDot(String url, String host) {
        assertThat(Endpoint.parse(url).certifiedHost()).isEqualTo(host);
    }
}

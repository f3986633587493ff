package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;

class ConfigImportListenerTest {
    @ParameterizedTest
    @CsvSource({
        "true, balsa.token=secret",
        "true, balsa.tokenFile=/run/token",
        "true, balsa.token=secret balsa.endpoints=${UNSET_ENDPOINTS:}",
        "false, balsa.token=${UNSET_TOKEN:}",
        "false, balsa.token=secret balsa.endpoints=https://a",
        "false, balsa.token=secret balsa.endpoints[0]=https://a"
    })
    void aTokenIsKeptFromTheDefaultEndpointsUntilThePostProcessorsHaveRun(boolean waits, String properties) {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new SimpleCommandLinePropertySource(("--" + properties.replace(" ", " --")).split(" ", -1)));

        assertThat(ConfigImportListener.hasTokenWithoutEndpoints(environment)).isEqualTo(waits);
    }
}

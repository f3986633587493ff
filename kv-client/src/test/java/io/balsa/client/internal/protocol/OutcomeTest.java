package io.balsa.client.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.net.HttpTransport;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class OutcomeTest {
    private static String text(int status, String body) {
        return Outcome.text(new HttpTransport.Reply(status, "", "", body.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void longReasonKeepsItsAdvice() {
        String detail = "the cause ".repeat(40) + "and the advice";

        assertThat(text(409, "{\"code\":\"conflict\",\"detail\":\"" + detail + "\"}"))
                .endsWith(detail);
    }

    @Test
    void errorPageOfAProxyIsQuotedOnOneLine() {
        assertThat(text(401, "<html>\r\n  <title>Denied</title>\r\n")).endsWith(": <html> <title>Denied</title>");
    }
}

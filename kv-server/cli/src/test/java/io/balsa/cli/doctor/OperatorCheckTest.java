package io.balsa.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.cluster.Response;
import io.balsa.report.health.Finding;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OperatorCheckTest {
    private static final String ROOT = "{'name':'root','roles':['root']},";
    private static final String OPERATOR = "{'name':'operator','roles':['operator']}";
    private static final String ALICE = "{'name':'alice','roles':['operator']}";
    private static final String TOKEN = "{'label':'access on'}";
    private static final String PASSWORD = "{'label':'password','created':null}";

    private static Response items(String items) {
        String json = ("{'items':[" + items + "]}").replace('\'', '"');
        return new Response(JsonObject.parse(json.getBytes(StandardCharsets.UTF_8)), "", false, 0, 0, 0);
    }

    private static List<String> findings(String users, String tokens) {
        Diagnosis diagnosis = new Diagnosis();
        OperatorCheck.run(items(users), user -> items(tokens), diagnosis);
        return diagnosis.findings().stream().map(Finding::name).toList();
    }

    @Test
    void reportsWhatEtcdsApiMayHaveGivenAway() {
        assertThat(findings(ROOT + OPERATOR, "")).containsExactly("operator-user");
        assertThat(findings(OPERATOR, TOKEN + "," + PASSWORD)).containsExactly("operator-user");
        assertThat(findings(ROOT + ALICE, "")).containsExactly("operator-role");
        assertThat(findings(ALICE, PASSWORD)).containsExactly("operator-role");
    }

    @Test
    void acceptsNativeUseOfTheOperator() {
        assertThat(findings(OPERATOR + "," + ALICE, TOKEN)).isEmpty();
        assertThat(findings(OPERATOR, "")).as("only with a certificate").isEmpty();
        assertThat(findings(ROOT + OPERATOR, TOKEN)).isEmpty();
    }
}

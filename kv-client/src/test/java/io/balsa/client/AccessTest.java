package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Roles, users and tokens: what is sent, and what comes of the answers. */
@Timeout(60)
final class AccessTest {
    private static final String TOKEN = "balsa_0123456789012345678901234567890123456789012";
    private static final String ROLE =
            "{\"name\":\"app\",\"grants\":[{\"prefix\":\"a\\n\\\"\",\"rights\":[\"write\",\"read\"]}],"
                    + "\"cluster\":null,\"added\":{\"later\":1}}";
    private static final String USER = "{\"name\":\"app\",\"roles\":[\"app\"],\"tokens\":[\"3f2a90c1b2d4e5f6\"]}";

    private final FakeServer server;
    private final BalsaClient client;
    private final Access access;

    AccessTest() throws Exception {
        server = new FakeServer(request -> Response.json(200, "{}"));
        client = BalsaClient.connect(server.url());
        access = client.access();
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private void answer(String body) {
        server.script(request -> Response.json(200, body));
    }

    private String asked() {
        FakeServer.Request last = server.requests().get(server.requests().size() - 1);
        return (last.method() + " " + last.target() + " " + last.body()).strip();
    }

    @Test
    void enablingAuthReturnsATokenOnlyTheFirstTimeAndDisablingSendsEnabledFalse() {
        answer("{\"enabled\":true,\"user\":\"operator\",\"token\":\"" + TOKEN + "\"}");
        assertThat(access.enable()).contains(new NewToken("operator", null, TOKEN));
        assertThat(asked()).isEqualTo("PUT /v1/access {\"enabled\":true}");
        answer("{\"enabled\":true}");
        assertThat(access.enable()).isEmpty();
        answer("{\"enabled\":false}");
        access.disable();
        assertThat(asked()).isEqualTo("PUT /v1/access {\"enabled\":false}");
        answer("{\"enabled\":true,\"user\":null,\"roles\":[]}");
        assertThat(access.whoAmI()).isEqualTo(new AccessStatus(true, null, List.of()));
        assertThat(asked()).isEqualTo("GET /v1/access");
    }

    @Test
    void rolesAreShownReplacedAndDeleted() {
        Role role = Role.named("app").with("a\n\"", Right.READ, Right.WRITE);
        answer(ROLE);
        assertThat(access.putRole(role.with("", Right.LOCK).with(ClusterRight.VIEW)))
                .isEqualTo(role);
        assertThat(asked())
                .isEqualTo(
                        "PUT /v1/roles/app {\"grants\":[{\"prefix\":\"a\\u000a\\\"\",\"rights\":[\"read\",\"write\"]},"
                                + "{\"prefix\":\"\",\"rights\":[\"lock\"]}],\"cluster\":\"view\"}");
        access.putRole(Role.named("."));
        assertThat(asked()).isEqualTo("PUT /v1/roles?name=%2E {\"grants\":[],\"cluster\":null}");
        answer("{\"items\":[" + ROLE + "]}");
        assertThat(access.roles()).containsExactly(role);
        answer("{\"deleted\":0}");
        assertThat(access.deleteRole("a@b")).isFalse();
        assertThat(asked()).isEqualTo("DELETE /v1/roles?name=a%40b");
    }

    @Test
    void usersAndTokensAreCreatedListedAndDeleted() {
        User user = new User("app", List.of("app"), List.of("3f2a90c1b2d4e5f6"));
        answer(USER);
        assertThat(access.putUser("app", List.of("app", "b"))).isEqualTo(user);
        assertThat(asked()).isEqualTo("PUT /v1/users/app {\"roles\":[\"app\",\"b\"]}");
        answer("{\"items\":[" + USER + "]}");
        assertThat(access.users()).containsExactly(user);
        answer("{\"id\":\"3f2a90c1b2d4e5f6\",\"token\":\"" + TOKEN + "\"}");
        assertThat(access.newToken("app").secret()).isEqualTo(TOKEN);
        assertThat(asked()).isEqualTo("POST /v1/users/app/tokens {\"label\":\"\"}");
        answer("{\"deleted\":1}");
        assertThat(access.deleteToken("3f2a90c1b2d4e5f6")).isTrue();
        assertThat(asked()).isEqualTo("DELETE /v1/tokens/3f2a90c1b2d4e5f6");
        assertThat(access.deleteUser("app")).isTrue();
        assertThat(asked()).isEqualTo("DELETE /v1/users/app");
    }

    @Test
    void invalidNamesAreRejectedLocallyWithoutLeakingTokens() {
        int before = server.requests().size();
        for (String wrong : List.of("", " a", "a ", "a/b", "\u00fc", "x".repeat(65))) {
            assertThatThrownBy(() -> access.deleteUser(wrong)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> access.putRole(Role.named(wrong))).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> access.putUser("app", List.of(wrong)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> access.deleteToken(TOKEN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining(TOKEN);
        assertThat(server.requests()).hasSize(before);
    }

    @Test
    void listingRolesFailsIfTheResponseHasAnUnknownPermission() {
        answer("{\"items\":[" + ROLE.replace("\"read\"", "\"dream\"") + "]}");
        assertThatThrownBy(access::roles).hasMessageContaining("does not support the permission 'dream'");
    }
}

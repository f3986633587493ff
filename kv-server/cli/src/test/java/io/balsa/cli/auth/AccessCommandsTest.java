package io.balsa.cli.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Balsa;
import io.balsa.cli.Terminal;
import io.balsa.cli.support.ClientOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code balsa access}, {@code role}, {@code user} and {@code token}, and {@code --token-file} of all commands. */
final class AccessCommandsTest {
    private static final String TOKEN = "balsa_0123456789012345678901234567890123456789012";
    private static final String MADE = "{\"id\":\"3f2a90c1b2d4e5f6\",\"token\":\"" + TOKEN + "\"}";
    private static final String ENABLED = "{\"enabled\":true,\"user\":\"operator\",\"token\":\"" + TOKEN + "\"}";

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @TempDir
    private Path directory;

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    @Test
    void rolesAreSetShownAndDeleted() {
        String role = "{\"name\":\"app\",\"grants\":[{\"prefix\":\"a\\n/\",\"rights\":[\"write\",\"read\"]},"
                + "{\"prefix\":\"\",\"rights\":[\"lock\"]}],\"cluster\":\"view\"}";
        terminal.respond(200, role);
        assertThat(terminal.run(
                        "role", "set", "app", "--grant", "read,write:a\n/", "--grant", "lock:", "--cluster", "view"))
                .as(terminal.err())
                .isZero();
        assertThat(terminal.out()).isEqualTo("""
                        ROLE  CLUSTER  RIGHTS      PREFIX
                        app   view     read,write  a\\n/
                        app   view     lock        (all)
                        """);
        assertThat(terminal.requests())
                .contains("PUT /v1/roles/app {\"grants\":[{\"prefix\":\"a\\u000a/\",\"rights\":[\"read\",\"write\"]},"
                        + "{\"prefix\":\"\",\"rights\":[\"lock\"]}],\"cluster\":\"view\"}");
        terminal.clear();
        terminal.respond(200, "{\"items\":[" + role + ",{\"name\":\"none\",\"grants\":[],\"cluster\":null}]}");
        assertThat(terminal.run("role", "list", "-o", "json")).isZero();
        assertThat(terminal.out())
                .isEqualTo(role.replace("\"write\",\"read\"", "\"read\",\"write\"")
                        + "\n{\"name\":\"none\",\"grants\":[],\"cluster\":null}\n");
        terminal.clear();
        terminal.respond(200, "{\"deleted\":1}");
        assertThat(terminal.run("role", "delete", "app")).isZero();
        assertThat(terminal.out()).isEqualTo("deleted\n");
        terminal.respond(200, "{\"deleted\":0}");
        assertThat(terminal.run("role", "delete", "app")).isEqualTo(1);
        assertThat(terminal.err()).isEqualTo("balsa: no such role: app\n");
    }

    @Test
    void usersAreSetShownAndDeleted() {
        String user = "{\"name\":\"app\",\"roles\":[\"app\",\"b\"],\"tokens\":[]}";
        terminal.respond(200, user);
        assertThat(terminal.run("user", "set", "app", "--role", "app", "--role", "b"))
                .isZero();
        assertThat(terminal.out()).isEqualTo("""
                        USER  ROLES  TOKENS
                        app   app,b  -
                        """);
        assertThat(terminal.requests()).contains("PUT /v1/users/app {\"roles\":[\"app\",\"b\"]}");
        terminal.clear();
        terminal.respond(200, "{\"items\":[" + user + "]}");
        assertThat(terminal.run("user", "list", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo(user + "\n");
        terminal.respond(200, "{\"deleted\":1}");
        assertThat(terminal.run("user", "delete", "app", "-o", "json")).isZero();
        assertThat(terminal.out()).endsWith("{\"deleted\":1}\n");
    }

    @Test
    void newTokenIsPrintedAloneOnOneLine() {
        terminal.respond(201, MADE);
        assertThat(terminal.run("token", "new", "app")).isZero();
        assertThat(terminal.out()).isEqualTo(TOKEN + "\n");
        assertThat(terminal.err()).isEmpty();
        terminal.clear();
        assertThat(terminal.run("token", "new", "app", "-o", "json")).isZero();
        assertThat(terminal.out())
                .isEqualTo("{\"user\":\"app\",\"id\":\"3f2a90c1b2d4e5f6\",\"token\":\"" + TOKEN + "\"}\n");
        terminal.problem(404, "user_not_found", "not_applied");
        assertThat(terminal.run("token", "new", "nobody")).isEqualTo(1);
        terminal.respond(200, "{\"deleted\":0}");
        assertThat(terminal.run("token", "delete", "3f2a90c1b2d4e5f6")).isEqualTo(1);
        assertThat(terminal.requests())
                .contains("POST /v1/users/app/tokens {\"label\":\"\"}", "DELETE /v1/tokens/3f2a90c1b2d4e5f6 ");
    }

    @Test
    void newTokenIsWrittenToAnOwnerOnlyFile() throws Exception {
        String name = file("app.token");
        terminal.respond(201, MADE);
        assertThat(terminal.run("token", "new", "app", "--write", name)).isZero();
        assertThat(terminal.out()).isEqualTo("the token 3f2a90c1b2d4e5f6 of app was written to " + name + "\n");
        assertThat(Path.of(name)).hasContent(TOKEN + "\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(name))))
                .isEqualTo("rw-------");
        int asked = terminal.requests().size();
        terminal.clear();
        assertThat(terminal.run("token", "new", "app", "--write", name)).isEqualTo(2);
        assertThat(terminal.err()).isEqualTo("balsa: " + name + " already exists; choose another file name\n");
        assertThat(terminal.requests()).hasSize(asked);

        terminal.problem(403, "forbidden", "not_applied");
        assertThat(terminal.run("token", "new", "app", "--write", file("none"))).isEqualTo(4);
        assertThat(Path.of(file("none"))).doesNotExist();

        terminal.respond(200, "{" + Terminal.GREETING + ",\"value\":\"hello\",\"encoding\":\"utf8\"}");
        assertThat(terminal.run("get", "greeting", "--token-file", name)).isZero();
        assertThat(terminal.requests()).last().asString().endsWith(" Authorization=Bearer " + TOKEN);
    }

    @Test
    void accessCommandEnablesDisablesAndShowsAuthentication() {
        terminal.respond(200, ENABLED);
        assertThat(terminal.run("access", "on")).isZero();
        assertThat(terminal.out()).isEqualTo(TOKEN + "\n");
        terminal.clear();
        assertThat(terminal.run("access", "on", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo(ENABLED + "\n");
        terminal.clear();
        terminal.respond(200, "{\"enabled\":true}");
        assertThat(terminal.run("access", "on", "--write", file("none"))).isZero();
        assertThat(terminal.out()).isEmpty();
        assertThat(terminal.err()).hasLineCount(1).contains("is already on");
        assertThat(Path.of(file("none"))).doesNotExist();
        terminal.clear();
        terminal.respond(200, "{\"enabled\":false}");
        assertThat(terminal.run("access", "off")).isZero();
        assertThat(terminal.out()).isEqualTo("authentication is off\n");
        terminal.clear();
        terminal.respond(200, "{\"enabled\":true,\"user\":\"app\",\"roles\":[\"app\"]}");
        assertThat(terminal.run("access", "status")).isZero();
        assertThat(terminal.out()).isEqualTo("authentication is on; you are app, with the role app\n");
        terminal.clear();
        terminal.respond(200, "{\"enabled\":true,\"user\":null,\"roles\":[]}");
        assertThat(terminal.run("access", "status", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo("{\"enabled\":true,\"user\":null,\"roles\":[]}\n");
    }

    /** Else nobody could use the cluster any more. */
    @Test
    void tokenIsRevokedWhenPrintingItFails() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("no space left");
            }
        };
        CommandLine balsa = Balsa.commandLine(
                new ByteArrayInputStream(new byte[0]), new PrintStream(full, true, StandardCharsets.UTF_8), System.err);
        terminal.respond(200, ENABLED);
        assertThat(balsa.execute("access", "on", "--endpoints", terminal.url(), "--timeout", "2m"))
                .isEqualTo(4);
        assertThat(terminal.requests())
                .last()
                .isEqualTo("PUT /v1/access {\"enabled\":false} Authorization=Bearer " + TOKEN);
        terminal.respond(201, MADE.replace("}", ",\"deleted\":1}"));
        assertThat(balsa.execute("token", "new", "app", "--endpoints", terminal.url(), "--timeout", "2m"))
                .isEqualTo(4);
        assertThat(terminal.requests()).last().isEqualTo("DELETE /v1/tokens/3f2a90c1b2d4e5f6 ");
    }

    @Test
    void authenticationAndPermissionErrorsExitWithFour() {
        terminal.problem(401, "unauthenticated", "not_applied");
        assertThat(terminal.run("get", "k")).isEqualTo(4);
        assertThat(terminal.err())
                .hasLineCount(1)
                .contains("401 unauthenticated")
                .contains("the client sent no token");
        terminal.clear();
        terminal.problem(403, "forbidden", "not_applied");
        assertThat(terminal.run("put", "k", "v")).isEqualTo(4);
        assertThat(terminal.run("watch", "app/")).isEqualTo(4);
        assertThat(terminal.run("status")).isEqualTo(4);
        assertThat(terminal.out()).isEmpty();
        assertThat(terminal.err()).hasLineCount(3).contains("403 forbidden");
    }

    @Test
    void environmentTokenIsUsedUnlessATokenFileIsGiven() throws Exception {
        Files.writeString(Path.of(file("other")), "balsa_other\r\n");
        terminal.respond(200, "{" + Terminal.GREETING + ",\"value\":\"hello\",\"encoding\":\"utf8\"}");
        for (String[] arguments : new String[][] {{}, {"--token-file", file("other")}}) {
            ClientOptions options = new ClientOptions();
            new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
            ClientBuilder builder = BalsaClient.builder().endpoints(terminal.url());
            options.addToken(builder, TOKEN + "\n");
            try (BalsaClient client = builder.build()) {
                assertThat(client.get("greeting")).isPresent();
            }
            assertThat(terminal.requests())
                    .last()
                    .asString()
                    .endsWith(arguments.length == 0 ? "Bearer " + TOKEN : "Bearer balsa_other");
        }
    }

    @Test
    void tokenWrittenToADashIsPrinted() {
        terminal.respond(201, MADE);
        assertThat(terminal.run("token", "new", "app", "--write", "-")).isZero();
        assertThat(terminal.out()).isEqualTo(TOKEN + "\n");
    }
}

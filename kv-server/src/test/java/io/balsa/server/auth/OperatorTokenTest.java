package io.balsa.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.admission.auth.Tokens;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.Reference;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import io.balsa.server.config.ServerConfig;
import io.balsa.watch.MachineNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatorTokenTest {
    private static final String GIVEN = "the-operators-token-from-a-secret";

    @TempDir
    private Path directory;

    private final MachineNode node = new MachineNode(Reference.machine(), Runnable::run);
    private final ByteArrayOutputStream console = new ByteArrayOutputStream();

    private OperatorToken token(@Nullable Path file, boolean limited) throws IOException {
        PrintStream out = new PrintStream(console, true, StandardCharsets.UTF_8);
        return new OperatorToken(node, out::println, entry -> {}, new ServerConfig.Access(limited, file));
    }

    private Path file(String text, Charset charset) throws IOException {
        Path file = Files.write(directory.resolve("token"), text.getBytes(charset));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private String printed() {
        return console.toString(StandardCharsets.UTF_8);
    }

    @Test
    void firstLeaderPrintsTheStoredOperatorTokenOnce() throws Exception {
        OperatorToken token = token(null, true);
        token.poll();
        assertThat(printed()).isEmpty(); // This server does not lead.
        node.becomeLeader();
        token.poll();
        token.poll();
        token.poll();
        String[] lines = printed().split("\n", -1);
        assertThat(lines).hasSize(3);
        assertThat(node.access().userOf(Tokens.credential(lines[1]))).isEqualTo("operator");
    }

    @Test
    void serverThatLosesTheRaceToCreateTheTokenPrintsNothing() throws Exception {
        node.becomeLeader();
        token(null, true).poll();
        OperatorToken late = token(null, true);
        late.poll();
        late.poll();
        assertThat(printed()).isEmpty();
        assertThat(node.access().tokens()).hasSize(1);
    }

    @Test
    void explicitlyDisabledAuthenticationStaysDisabled() throws Exception {
        node.becomeLeader();
        token(null, true).poll();
        node.write(
                CommandCodec.encode(new Command.Authenticated(
                        Credential.SERVER, new AccessCommand.SetAuthEnabled(false, Credential.ANONYMOUS))),
                1_000,
                result -> {});
        token(null, true).poll();
        assertThat(node.access().isAuthEnabled()).isFalse();
    }

    @Test
    void tokenFileCreatesTheOperatorAfterEtcdsApiEnabledAuthentication() throws Exception {
        node.becomeLeader();
        for (Command command : List.of(
                new AccessEdit.AddUser("root", null),
                new AccessEdit.SetUserRole("root", "root", true),
                new AccessEdit.EnableWithoutOperator(1))) {
            node.write(CommandCodec.encode(command), 1_000, result -> {});
        }
        token(null, true).poll();
        assertThat(node.access().users()).containsOnlyKeys("root");
        token(file(GIVEN, StandardCharsets.UTF_8), false).poll();
        assertThat(node.access().userOf(Tokens.credential(GIVEN))).isEqualTo("operator");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void operatorTokenFileIsReadInAnyEncodingAndLineEnding(String charset) throws Exception {
        node.becomeLeader();
        token(null, true).poll();
        token(file("\uFEFF" + GIVEN + "\r\n", Charset.forName(charset)), false).poll();
        assertThat(node.access().userOf(Tokens.credential(GIVEN))).isEqualTo("operator");
        assertThat(printed()).isEmpty();
    }

    @Test
    void unusableTokenFileIsRejectedWithoutLeakingItsContent() throws Exception {
        for (String bad : new String[] {"", "too short", "two words that are long enough to be a token"}) {
            assertThatThrownBy(() -> token(file(bad, StandardCharsets.UTF_8), false))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("does not contain a valid token")
                    .hasMessageNotContaining("words that");
        }
        Path open = file(GIVEN, StandardCharsets.UTF_8);
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> token(open, false)).hasMessageContaining("chmod o-rwx " + open);
        assertThatThrownBy(() -> token(directory.resolve("none"), false)).hasMessageContaining("none");
    }

    @Test
    void serverRequiringAuthRejectsReadsAndWritesUntilTheOperatorTokenIsCreated() throws Exception {
        node.becomeLeader();
        Node guarded = new AuthenticationGuard(node);
        List<Object> results = new ArrayList<>();
        Runnable requests = () -> {
            guarded.read(new Query.Get(Key.of("a")), Consistency.STALE, 1_000, results::add);
            guarded.write(CommandCodec.encode(new LeaseCommand.Grant(1_000)), 1_000, results::add);
        };
        requests.run();
        token(null, true).poll();
        requests.run();
        assertThat(results)
                .hasExactlyElementsOfTypes(
                        ReadResult.Refused.class,
                        WriteResult.NotApplied.class,
                        ReadResult.Served.class,
                        WriteResult.Applied.class);
    }
}

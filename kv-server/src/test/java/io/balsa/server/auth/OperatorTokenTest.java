package io.balsa.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.TokenDetails;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.kv.machine.Reference;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.watch.MachineNode;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TokenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OperatorTokenTest {
    private static final String GIVEN = "the-operators-token-from-a-secret";
    private static final String NEXT = "the-token-that-replaces-the-given-one";

    @TempDir
    private Path directory;

    private final MachineNode node = new MachineNode(currentMachine(), Runnable::run);
    private final List<Long> inMembersFiles = new ArrayList<>();

    private static KvStateMachine currentMachine() {
        KvStateMachine machine = Reference.machine();
        machine.applyMembership(1, ByteBuffer.allocate(1), CommandVersions.NEWEST);
        return machine;
    }

    private OperatorToken token(@Nullable Path file, boolean limited) throws IOException {
        return new OperatorToken(
                node, Runnable::run, entry -> {}, access(file, limited), directory, false, inMembersFiles::contains);
    }

    private static ServerConfig.Access access(@Nullable Path file, boolean limited) {
        return new ServerConfig.Access(limited, file, false, List.of());
    }

    private Path file(String text, Charset charset) throws IOException {
        Path file = Files.write(directory.resolve("token"), text.getBytes(charset));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private Path saved() {
        return directory.resolve("operator.token");
    }

    private @Nullable String userOfSavedToken() throws IOException {
        return node.access().userOf(Tokens.credential(TokenFile.read(saved())));
    }

    @Test
    void firstLeaderSavesTheOperatorTokenForItsUserOnly() throws Exception {
        OperatorToken token = token(null, true);
        token.poll();
        assertThat(directory).isEmptyDirectory(); // This server does not lead.
        node.becomeLeader();
        token.poll();
        token.poll();
        assertThat(userOfSavedToken()).isEqualTo("operator");
        assertThat(Files.getPosixFilePermissions(saved())).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        token(null, true).poll(); // A restart.
        assertThat(userOfSavedToken()).isEqualTo("operator");
    }

    @Test
    void leftoverFilesAreReplacedWithoutInheritingTheirMode() throws Exception {
        for (Path leftover : List.of(saved(), directory.resolve("operator.token.new"))) {
            Files.setPosixFilePermissions(
                    Files.writeString(leftover, GIVEN), PosixFilePermissions.fromString("rw-r--r--"));
        }
        node.becomeLeader();
        token(null, true).poll();
        assertThat(userOfSavedToken()).isEqualTo("operator");
        assertThat(node.access().userOf(Tokens.credential(GIVEN))).isNull();
    }

    @Test
    void authenticationIsNotEnabledUntilTheTokenCanBeSaved() throws Exception {
        Path obstacle = Files.createDirectories(saved().resolve("obstacle"));
        node.becomeLeader();
        OperatorToken token = token(null, true);
        token.poll();
        assertThat(node.access().isAuthEnabled()).isFalse();
        Files.delete(obstacle);
        Files.delete(saved());
        token.poll();
        assertThat(userOfSavedToken()).isEqualTo("operator");
    }

    @Test
    void serverThatLosesTheRaceToCreateTheTokenDeletesItsOwn() throws Exception {
        node.becomeLeader();
        Queue<Runnable> slowDisk = new ArrayDeque<>();
        OperatorToken late = new OperatorToken(
                node, slowDisk::add, entry -> {}, access(null, true), directory, false, inMembersFiles::contains);
        late.poll();
        token(file(GIVEN, StandardCharsets.UTF_8), true).poll();
        slowDisk.remove().run();
        assertThat(userOfSavedToken()).isNull();
        late.poll();
        slowDisk.remove().run();
        assertThat(saved()).doesNotExist();
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(GIVEN));
    }

    private static void settle(OperatorToken token) {
        for (int i = 0; i < 4; i++) {
            token.poll();
        }
    }

    private void addToken(String token, String label, long createdMillis) {
        var put = new AccessCommand.PutToken(
                Tokens.credential(token), "operator", new TokenDetails(label, createdMillis, TokenDetails.NEVER));
        node.write(CommandCodec.encode(new Command.Authenticated(Credential.SERVER, put)), 1_000, _ -> {});
    }

    @Test
    void changedFileRevokesItsPreviousTokenButNoneThatAUserCreated() throws Exception {
        node.becomeLeader();
        OperatorToken token = token(file(GIVEN, StandardCharsets.UTF_8), true);
        OperatorToken outdated = token(file(GIVEN, StandardCharsets.UTF_8), true);
        settle(token);
        addToken("personal", "", 1);
        file(NEXT, StandardCharsets.UTF_8);
        token.reload();
        settle(token);
        settle(outdated);
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(NEXT), Tokens.credential("personal"));
    }

    @Test
    void tokenThatStaysInAMembersFileIsRevokedAfterALimitedWait() throws Exception {
        node.becomeLeader();
        OperatorToken member = token(file(GIVEN, StandardCharsets.UTF_8), true);
        settle(member);
        inMembersFiles.add(member.createdMillis());
        OperatorToken leader = token(file(NEXT, StandardCharsets.UTF_8), true);
        for (int i = 0; i < 5 * 60_000 / OperatorToken.INTERVAL_MILLIS; i++) {
            leader.poll();
        }
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(GIVEN), Tokens.credential(NEXT));
        settle(leader);
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(NEXT));
    }

    @Test
    void leaderWithTheOldFileKeepsTheNewTokenEvenIfItsClockWasAhead() throws Exception {
        node.becomeLeader();
        settle(token(null, true));
        addToken(GIVEN, "--operator-token", Long.MAX_VALUE / 2);
        OperatorToken outdated = token(file(GIVEN, StandardCharsets.UTF_8), true);
        OperatorToken current = token(file(NEXT, StandardCharsets.UTF_8), true);
        current.poll(); // Leadership moves before the second write.
        settle(outdated);
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(GIVEN), Tokens.credential(NEXT));
        settle(current);
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(NEXT));
    }

    @Test
    void generatedTokenWorksAsTheFileUntilAnotherReplacesIt() throws Exception {
        node.becomeLeader();
        settle(token(null, true));
        settle(token(saved(), true));
        assertThat(userOfSavedToken()).isEqualTo("operator");
        settle(token(file(NEXT, StandardCharsets.UTF_8), true));
        assertThat(node.access().tokens()).containsOnlyKeys(Tokens.credential(NEXT));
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

    @Test
    void operatorTokenFileInUtf16IsRejected() throws Exception {
        Path file = file(GIVEN, StandardCharsets.UTF_16);
        assertThatThrownBy(() -> token(file, false))
                .isInstanceOf(IOException.class)
                .hasMessage(file + ": line 1 is not UTF-8 text; save the file as UTF-8");
    }

    @Test
    void operatorTokenFileIsReadWithAByteOrderMarkAndCrLf() throws Exception {
        node.becomeLeader();
        token(null, true).poll();
        token(file("\uFEFF" + GIVEN + "\r\n", StandardCharsets.UTF_8), false).poll();
        assertThat(node.access().userOf(Tokens.credential(GIVEN))).isEqualTo("operator");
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

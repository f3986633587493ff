package io.balsa.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.KnownMembers;
import io.balsa.storage.datadir.OpenFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts of a store are opened and closed as one. */
final class StoreTest {
    private static final NodeId SELF = new NodeId(1);
    private static final List<NodeId> THREE = List.of(SELF, new NodeId(2), new NodeId(3));
    private static final Store.Config CONFIG =
            new Store.Config(true, new Store.MapBytes(1 << 28, 1 << 28), new DiskSpace.Limits(1 << 28, 0), 1 << 20, 0);

    @TempDir
    Path directory;

    private Store open() {
        return Store.open(directory, "kon-tiki", SELF, CONFIG, StoreObserver.NONE);
    }

    @Test
    void writtenDataSurvivesReopening() {
        try (Store store = open()) {
            store.log().write(new HardState(3, SELF), List.of(new LogEntry(1, 3, ByteBuffer.wrap(new byte[] {7}))));
        }
        try (Store store = Store.openOffline(DataDirectory.openExisting(directory))) {
            assertThat(store.log().last().index()).isEqualTo(1);
            assertThat(store.log().hardState()).isEqualTo(new HardState(3, SELF));
            assertThat(store.directory().clusterId()).isEqualTo("kon-tiki");
        }
    }

    @Test
    void alarmKeepsKeysAndHistoryFromFillingTheMap() {
        Store.Config small = new Store.Config(
                true, new Store.MapBytes(64 << 20, 64 << 20), new DiskSpace.Limits(1L << 40, 0), 1 << 20, 0);
        try (Store store = Store.open(directory, "kon-tiki", SELF, small, StoreObserver.NONE)) {
            KvStateMachine machine = new KvStateMachine(store.state());
            Consumer<Command> write = command -> {
                machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
                store.checkpoint();
                store.space().measure();
            };
            write.accept(new HistoryCommand.Enable(HistoryCommand.Enable.BYTES_MAX, 0));
            for (int i = 0; store.space().spaceAlarm() == null; i++) {
                write.accept(
                        new Command.Put(Key.of("k" + i % 20), ByteBuffer.allocate(500_000), Precondition.NONE, false));
            }
            assertThat(store.space().isMapFull()).isTrue();
            assertThat(store.space().spaceAlarm()).extracting(SpaceAlarm::kind).isEqualTo(SpaceAlarm.Kind.DISK);

            write.accept(new HistoryCommand.Compact(Query.At.NOW));
            while (machine.history().hasChangesToDrop()) {
                write.accept(new HistoryCommand.Trim(0));
            }
            assertThat(store.space().spaceAlarm()).isNull();
        }
    }

    @Test
    void memberThatLostItsLogAndStateOpensOnlyUnderANewDirectoryId() throws Exception {
        for (int round = 0; round < 2; round++) { // The second round loses the store that replaced the first.
            String id;
            try (Store store = open()) {
                store.directory().recordVoters(Membership.of(THREE));
                id = store.directory().id();
            }
            Files.delete(directory.resolve("log/data.mdb"));
            Files.delete(directory.resolve("state/data.mdb"));

            assertThatThrownBy(() -> Store.openOffline(DataDirectory.openExisting(directory)))
                    .isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(() -> Shrink.run(directory)).isInstanceOf(CorruptStoreException.class);
            assertThatThrownBy(this::open)
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining("log/data.mdb is missing or empty");
            Files.createFile(directory.resolve("log/data.mdb"));
            assertThatThrownBy(this::open).isInstanceOf(CorruptStoreException.class);

            Store.quarantine(directory, "kon-tiki", SELF, "a test.", Instant.EPOCH);
            try (Store store = open()) {
                assertThat(store.directory().id()).isNotEqualTo(id);
            }
        }
    }

    @Test
    void openFilesAreLostIfACopyTakesTheirPlaceButNotIfTheStoreReplacesThem() throws Exception {
        try (Store store = open()) {
            List<OpenFile> files = store.openFiles(directory);
            store.directory().recordVoters(Membership.of(THREE));
            assertThat(files).hasSize(4).noneMatch(OpenFile::isLost);

            Files.write(directory.resolve("log/tail"), new byte[0]);
            assertThat(files).filteredOn(OpenFile::isLost).hasSize(1);

            for (OpenFile file : files) {
                Files.move(
                        Files.copy(file.path(), directory.resolve("copy")),
                        file.path(),
                        StandardCopyOption.ATOMIC_MOVE);
            }
            assertThat(files).allMatch(OpenFile::isLost);
        }
    }

    @Test
    void directoryWhoseFirstStartWasInterruptedOpens() throws Exception {
        DataDirectory.open(directory, "kon-tiki", SELF).close();
        Files.createFile(directory.resolve("log/data.mdb"));
        try (Store store = open()) {
            assertThat(store.log().last()).isEqualTo(EntryId.NONE);
            assertThat(store.directory().isReplacement()).isFalse();
        }
    }

    @Test
    void logThatEndsBeforeTheStateIsCorrupt() {
        try (Store store = open()) {
            new KvStateMachine(store.state()).applyNoOp(1);
            assertThatThrownBy(store::checkLogContinuesState)
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining("it applied entry 1, but the log ends at 0");
        }
    }

    @Test
    void logThatStartsAfterTheStateIsCorrupt() {
        try (Store store = open()) {
            store.log().reset(new EntryId(5, 1));
            assertThatThrownBy(store::checkLogContinuesState)
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining("it ends at entry 0, but the log starts after 5");
        }
    }

    @Test
    void storeCanBeOpenedAfterAFailedOpenOnceTheFileIsRepaired() throws Exception {
        open().close();
        Path log = directory.resolve("log").resolve("data.mdb");
        byte[] whole = Files.readAllBytes(log);
        Files.write(log, new byte[whole.length]);
        assertThatThrownBy(this::open).isInstanceOf(StorageException.class);
        Files.write(log, whole);
        open().close();
    }

    @Test
    void latestVoterSetIsInTheIdentityFileOnceItsAsyncWriteIsAwaited() throws Exception {
        try (Store store = open()) {
            store.voterRecorder().recordVoters(Membership.of(THREE.subList(0, 2)));
            store.voterRecorder().recordVoters(Membership.of(THREE));
            store.voterRecorder().awaitRecorded();
            assertThat(directory.resolve("identity")).content().contains("\"voters\":\"n1,n2,n3\"");
        }
    }

    @Test
    void learnersAndFormerMembersCanBeReadWhileTheStoreIsOpen() {
        NodeId learner = new NodeId(4);
        try (Store store = open()) {
            store.voterRecorder().recordVoters(Membership.of(THREE));
            store.voterRecorder()
                    .recordVoters(new Membership(
                            2,
                            "kon-tiki",
                            List.of(
                                    new Member(SELF, Member.Role.VOTER, "d1", "h:1"),
                                    new Member(learner, Member.Role.JOINING, "d4", "h:4"))));
            store.voterRecorder().awaitRecorded();
            assertThat(DataDirectory.inspect(directory, "kon-tiki", SELF).members())
                    .isEqualTo(new KnownMembers(List.of(SELF), List.of(learner), THREE.subList(1, 3)));
            assertThat(DataDirectory.isInUse(directory)).isTrue();
        }
        assertThat(DataDirectory.isInUse(directory)).isFalse();
    }

    @Test
    void onlyTheMostRecentFormerMembersAreKept() {
        KnownMembers known = KnownMembers.NONE;
        for (int id = 2; id <= 500; id++) {
            known = known.after(Membership.of(SELF, new NodeId(id)));
        }
        assertThat(known.former()).hasSize(KnownMembers.FORMER_MAX).startsWith(new NodeId(499));
    }

    /** A server whose store is damaged closes it at any moment, and what is written then must not be written over. */
    @Test
    void pendingVoterSetWriteDoesNotTouchTheIdentityFileAfterTheStoreIsClosed() {
        Store store = open();
        store.voterRecorder().recordVoters(Membership.of(THREE));
        store.abandon();
        store.close();
        Store.QuarantinedStores setAsides = Store.quarantine(directory, "kon-tiki", SELF, "a test.", Instant.EPOCH);
        assertThat(setAsides.stores()).hasSize(1);
        try (Store next = open()) {
            assertThat(next.directory().isReplacement()).isTrue();
        }
    }
}

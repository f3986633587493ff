package io.balsa.storage.datadir;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.base.platform.DirectoryEntries;
import io.balsa.base.platform.NativeLibraries;
import io.balsa.base.platform.Platform;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Meta;

/**
 * A server's data directory, open and locked:
 *
 * <pre>
 * DIRECTORY/
 *   lock        held while the server runs
 *   identity    the cluster, node and directory IDs, as JSON
 *   log/        an LMDB environment: entries, term and vote; the file tail is the write-ahead log
 *   state/      an LMDB environment: the keys and values, as of the last checkpoint
 *   state.new/  a snapshot that is being received; cleared at each start
 *   journal/    for diagnostics only: an LMDB environment with the recent elections, and the lock history in "locks"
 *   outdated-peers  what this server has learned about the other members; optional
 *   operator.token  the token that --auth has generated, if this server was the first leader
 *   reason.txt  present after a halt for divergence; keeps servers and recovery from using the state
 *   reserve     reserved space, released so that deletes succeed on a full disk
 *   native/     the libraries of LMDB and Netty, unpacked from the jar (except on Windows); cleared at each start
 *   set-aside-TIME/  quarantined corrupt stores, with their identity and the reason; never deleted
 * </pre>
 *
 * <p>Close it after the log and the state. Thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
    /**
     * The real paths of the directories that this process has open. The file lock alone is not enough, because it
     * belongs to the process: closing a second channel on the lock file would also release the first one's lock.
     */
    private static final Set<Path> OPEN_IN_THIS_PROCESS = ConcurrentHashMap.newKeySet();

    public static final String DEAD_LINK_ADVICE =
            "Mount its disk. If that disk is permanently lost, delete the link and try again.";

    private static final String DEFAULT_CLUSTER_ID = "balsa";

    private final Path path;
    private final FileChannel lockFile;
    private final OpenFile identityFile;
    private volatile Identity identity;

    private DataDirectory(Path path, FileChannel lockFile, Identity identity) {
        this.path = path;
        this.lockFile = lockFile;
        this.identityFile = new OpenFile(path.resolve("identity"));
        this.identity = identity;
    }

    /**
     * Opens and locks a server's data directory, and creates it at the first start.
     *
     * @param clusterId the expected cluster ID, or null to accept the stored ID or, in a new directory, the default
     * @throws StorageException if the directory is in use, belongs to another node or cluster, or is inaccessible
     */
    public static DataDirectory open(Path directory, @Nullable String clusterId, NodeId node) {
        return open(directory, path -> identify(path, clusterId, node));
    }

    /** Opens an existing directory like {@link #open}, but accepts any cluster ID and node ID. */
    public static DataDirectory openExisting(Path directory) {
        return openExisting(directory, null);
    }

    /**
     * Opens an existing directory, even if its identity is lost.
     *
     * @param node if not null, replaces an identity that is lost. The new one is stored only with its first change
     * @throws StorageException if the identity names another server than {@code node}
     */
    public static DataDirectory openExisting(Path directory, @Nullable NodeId node) {
        if (!Files.exists(directory.resolve("identity")) && DamageRules.traceOfStore(directory) == null) {
            throw new StorageException(
                    directory + " is not the data directory of a Balsa server: it has no identity file");
        }
        return open(directory, path -> {
            try {
                Identity stored = Objects.requireNonNull(read(path));
                if (node != null && !node.equals(stored.node())) {
                    throw new StorageException("the data directory " + path + " belongs to node " + stored.node()
                            + ", not to " + node + ". Omit --id. If its identity file was replaced by that of"
                            + " another server, move the file elsewhere and try again.");
                }
                return stored;
            } catch (CorruptStoreException | UnreadableFileException lost) {
                if (node == null) {
                    throw new StorageException(
                            lost.getMessage() + " Put it back, or pass the server's --id to balsa recover.", lost);
                }
                return Identity.create(DEFAULT_CLUSTER_ID, node);
            }
        });
    }

    /**
     * Checks the identity like {@link #open}, but without locking or changing the directory, which may be in use.
     *
     * @throws StorageException if the directory belongs to another node or cluster, or cannot be read
     */
    public static DirectorySummary inspect(Path directory, @Nullable String clusterId, NodeId node) {
        IncompleteMarker.check(directory);
        try {
            Identity identity = stored(directory, clusterId, node);
            if (identity == null) {
                return DirectorySummary.NEW;
            }
            Membership first = identity.members();
            return new DirectorySummary(first == null ? List.of() : first.voters(), identity.known());
        } catch (IOException failure) {
            throw new StorageException("the data directory " + directory + " cannot be opened: " + failure, failure);
        }
    }

    /** Returns a subdirectory that has a store, other than a quarantined one, or null if there is none. */
    public static @Nullable Path nestedStore(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.getFileName().toString().startsWith(Quarantine.PREFIX))
                    .filter(entry -> DamageRules.traceOfStore(entry) != null)
                    .findFirst()
                    .orElse(null);
        } catch (IOException missing) {
            return null;
        }
    }

    /** Returns whether a server has {@code directory} open. The check briefly acquires the lock if it is free. */
    public static boolean isInUse(Path directory) {
        try {
            Path path = directory.toRealPath();
            if (!OPEN_IN_THIS_PROCESS.add(path)) {
                return true;
            }
            try (FileChannel channel = FileChannel.open(path.resolve("lock"), StandardOpenOption.READ)) {
                return channel.tryLock(0, Long.MAX_VALUE, true) == null;
            } finally {
                OPEN_IN_THIS_PROCESS.remove(path);
            }
        } catch (IOException noLockFile) {
            return false;
        }
    }

    /** Throws {@link StorageException} if this JVM cannot open a data directory. */
    static void requireSupported() {
        String problem = Platform.CURRENT.storageProblem();
        if (problem != null) {
            throw new StorageException(problem);
        }
    }

    private interface Identification {
        Identity of(Path path) throws IOException;
    }

    private static DataDirectory open(Path directory, Identification identification) {
        requireSupported();
        Path path;
        try {
            Directories.create(directory);
            path = directory.toRealPath();
        } catch (IOException failure) {
            throw new StorageException("the data directory " + directory + " cannot be created: " + failure, failure);
        }
        if (!OPEN_IN_THIS_PROCESS.add(path)) {
            throw inUse(path);
        }
        FileChannel lockFile = null;
        try {
            lockFile = lock(path);
            Identity found = new Quarantine(path, () -> {}).finish(identification.of(path));
            DataDirectory opened = new DataDirectory(path, lockFile, found);
            opened.createStoreDirectories();
            clear(opened.incomingState());
            loadLibrary(path.resolve("native"));
            return opened;
        } catch (IOException failure) {
            release(path, lockFile);
            throw new StorageException("the data directory " + path + " cannot be opened: " + failure, failure);
        } catch (RuntimeException | Error failure) {
            release(path, lockFile);
            throw failure;
        }
    }

    /**
     * Creates the subdirectories, except those that a member has lost: an empty one would be in the way of putting the
     * original back. Always flushes, because a killed process may have created them without flushing.
     */
    private void createStoreDirectories() throws IOException {
        String deadLink = deadLink(path);
        if (deadLink != null) {
            throw new StorageException(deadLink + ". " + DEAD_LINK_ADVICE);
        }
        for (Path store : List.of(log(), state(), incomingState())) {
            boolean isLost = knowsMembers()
                    && !store.equals(incomingState())
                    && Files.notExists(store, LinkOption.NOFOLLOW_LINKS);
            if (!isLost) {
                Files.createDirectories(store);
                Directories.keepPrivate(store);
            }
        }
        DirectoryEntries.flush(path);
    }

    /** Describes a symbolic link of the store whose target does not exist, or returns null if there is none. */
    public static @Nullable String deadLink(Path directory) {
        return Stream.of("", "log", "state", "state.new")
                .map(directory::resolve)
                .filter(part -> Files.isSymbolicLink(part) && Files.notExists(part))
                .map(link -> link + " is a symbolic link whose target does not exist")
                .findFirst()
                .orElse(null);
    }

    private static StorageException inUse(Path path) {
        return new StorageException("the data directory " + path
                + " is in use by a running server. Stop that server, or use a different directory.");
    }

    private static FileChannel lock(Path path) throws IOException {
        FileChannel channel =
                FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
        if (lock == null) {
            throw inUse(path);
        }
        return channel;
    }

    private static void release(Path path, @Nullable FileChannel lockFile) {
        try {
            if (lockFile != null) {
                lockFile.close();
            }
        } catch (IOException failure) {
            throw new StorageException("the lock of " + path + " cannot be released", failure);
        } finally {
            OPEN_IN_THIS_PROCESS.remove(path);
        }
    }

    private static Identity identify(Path path, @Nullable String clusterId, NodeId node) throws IOException {
        Identity identity = stored(path, clusterId, node);
        if (identity == null) {
            identity = Identity.create(clusterId == null ? DEFAULT_CLUSTER_ID : clusterId, node);
            identity.writeTo(path.resolve("identity"));
        }
        return identity;
    }

    /** Reads and validates the stored identity, without writing anything. Returns null for a new directory. */
    private static @Nullable Identity stored(Path path, @Nullable String clusterId, NodeId node) throws IOException {
        Identity stored;
        try {
            stored = read(path);
        } catch (CorruptStoreException | UnreadableFileException lost) {
            throw new StorageException(lost.getMessage() + " " + DamageRules.advice(path), lost);
        }
        if (stored == null) {
            return null;
        }
        if (clusterId != null && !stored.clusterId().equals(clusterId)) {
            throw new StorageException("the data directory " + path + " belongs to cluster '" + stored.clusterId()
                    + "', but this server was started for cluster '" + clusterId + "'."
                    + " If this is the right directory, for example after a restore, remove the cluster-id setting.");
        }
        if (!stored.node().equals(node)) {
            throw new StorageException("the data directory " + path + " belongs to node " + stored.node()
                    + ", but this server was started as " + node + ". Use --id " + stored.node()
                    + ", or another data directory. If both are right, the identity file was replaced. "
                    + DamageRules.advice(path));
        }
        return stored;
    }

    /** Returns null for a new directory, and throws {@link CorruptStoreException} if the identity is lost. */
    private static @Nullable Identity read(Path path) throws IOException {
        Path file = path.resolve("identity");
        if (Files.exists(file)) {
            try {
                return Identity.readFrom(file);
            } catch (IOException failure) {
                throw UnreadableFileException.of(file, failure);
            }
        }
        Path trace = DamageRules.traceOfStore(path);
        if (trace != null) {
            throw new CorruptStoreException(file + " is missing although " + trace + " exists.");
        }
        return null;
    }

    /**
     * Returns whether the directory's identity records members, without locking or changing anything.
     *
     * @throws CorruptStoreException if the identity is lost
     */
    public static boolean belongsToMember(Path path) throws IOException {
        Identity identity = read(path);
        return identity != null && !identity.known().voters().isEmpty();
    }

    /** Like {@link #committedClusterUuid()}, without locking or changing anything. It is empty if the identity is lost. */
    public static String committedClusterUuid(Path path) {
        return readIfIntact(path)
                .map(identity -> identity.cluster().committedUuid())
                .orElse("");
    }

    /** Returns whether a membership consists of this directory alone, without locking or changing anything. */
    public static boolean isSoleMember(Path path, Membership membership) {
        List<String> ids =
                membership.members().stream().map(Member::directoryId).toList();
        return readIfIntact(path)
                .filter(identity -> ids.equals(List.of(identity.directoryId())))
                .isPresent();
    }

    private static Optional<Identity> readIfIntact(Path path) {
        try {
            return Optional.ofNullable(read(path));
        } catch (IOException | StorageException lost) {
            return Optional.empty();
        }
    }

    /** Creates or empties a subdirectory. It does not recreate a data directory that has been moved. */
    public static void clear(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory);
        }
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory)) {
            for (Path leftover : leftovers) {
                Files.delete(leftover);
            }
        }
    }

    /**
     * Loads LMDB's native library from {@code directory}, and configures Netty to load its own from there. Many systems
     * mount the default location, {@code /tmp}, without execute permission.
     */
    private static void loadLibrary(Path directory) throws IOException {
        clear(directory); // Remove leftovers of a killed process. Deleting a loaded library is safe.
        NativeLibraries.unpackInto(directory);
        try {
            var _ = Meta.version(); // Load LMDB now, while the directory is known to exist.
        } catch (UnsatisfiedLinkError failure) {
            throw new StorageException(
                    "LMDB's native library cannot be loaded from " + System.getProperty("lmdbjava.extract.dir")
                            + ". If that disk is mounted noexec, mount it with exec, or choose another directory with"
                            + " JDK_JAVA_OPTIONS='-Dlmdbjava.extract.dir=DIR -Djffi.extract.dir=DIR -Dio.netty.native.workdir=DIR'. Cause: "
                            + String.valueOf(failure.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    failure);
        }
    }

    /** The real path of the directory. */
    public Path path() {
        return path;
    }

    public Path log() {
        return path.resolve("log");
    }

    public Path state() {
        return path.resolve("state");
    }

    public OpenFile identityFile() {
        return identityFile;
    }

    /** Returns the directory in which an incoming snapshot is assembled. */
    public Path incomingState() {
        return path.resolve("state.new");
    }

    public String clusterId() {
        return identity.clusterId();
    }

    /** Returns the stored copy of the cluster's UUID, or an empty string. */
    public String clusterUuid() {
        return identity.cluster().uuid();
    }

    /** Returns whether the stored UUID is from a committed log entry. Only then does it outlast a quarantine. */
    public boolean isClusterUuidCommitted() {
        return identity.cluster().isUuidCommitted();
    }

    /** Returns the stored UUID if it is committed, and otherwise an empty string. */
    public String committedClusterUuid() {
        return identity.cluster().committedUuid();
    }

    public synchronized void storeClusterUuid(String uuid, boolean isCommitted) {
        change(identity.withCluster(new Identity.Cluster(clusterId(), uuid, isCommitted, isImplicitCluster())));
    }

    /** Returns whether this server created its cluster only because it had neither peers nor join. */
    public boolean isImplicitCluster() {
        return identity.cluster().isImplicit();
    }

    /** Returns whether this server is the only member that its cluster has ever had. */
    public boolean hasAlwaysBeenAlone() {
        return identity.known().all().equals(List.of(node()));
    }

    public NodeId node() {
        return identity.node();
    }

    /** Returns the directory's random ID of 32 hexadecimal digits. A server with a wiped disk gets a new ID. */
    public String id() {
        return identity.directoryId();
    }

    /** Returns the cluster's initial membership, or null if this directory did not take part in the bootstrap. */
    public @Nullable Membership initialMembership() {
        return identity.members();
    }

    /** Durably records the founders, their UUID and {@link #isImplicitCluster}. */
    public synchronized void storeInitialMembership(Membership first, boolean isImplicit) {
        change(identity.withInitialMembership(first)
                .withCluster(new Identity.Cluster(clusterId(), first.clusterUuid(), false, isImplicit)));
    }

    /**
     * Durably records the longest read lease that this server may grant to a leader, and returns the previous maximum.
     *
     * @param millis the lease duration, or 0 if this process grants no read leases
     */
    public synchronized long recordLeaseGrant(long millis) {
        long before = identity.leaseGrantMillis();
        if (millis > before) {
            change(identity.withLeaseGrant(millis));
        }
        return before;
    }

    /** Assigns this directory to a new cluster in which its server is the only member. */
    public synchronized void resetForNewCluster(String newClusterId) {
        change(identity.forNewCluster(newClusterId));
    }

    /** Stores the id of the cluster that this empty directory joins. */
    public synchronized void adopt(String clusterId) {
        change(identity.withCluster(new Identity.Cluster(clusterId, clusterUuid(), isClusterUuidCommitted(), false)));
    }

    /** Returns whether the membership differs from the recorded one, so that {@link #recordVoters} would write it. */
    boolean needsRecording(Membership newest) {
        return !newest.voters().isEmpty() && !identity.known().after(newest).equals(identity.known());
    }

    /** Durably records the latest members, which {@link #quarantine} needs when the log and state are unreadable. */
    public synchronized void recordVoters(Membership newest) {
        if (needsRecording(newest)) {
            change(identity.withKnownMembers(newest));
        }
    }

    /** Returns whether this directory has been part of a cluster under its current ID. */
    public boolean knowsMembers() {
        return !identity.known().voters().isEmpty();
    }

    /**
     * Returns whether this directory was emptied because its previous store was corrupt and was moved aside
     * (quarantined). If so, the server already belongs to a cluster and must not bootstrap a new one.
     */
    public boolean isReplacement() {
        return identity.replaces() != null;
    }

    /** Returns the quarantined stores in this directory, oldest first. */
    public List<QuarantinedStore> quarantinedStores() {
        return quarantinedStores(path);
    }

    public static List<QuarantinedStore> quarantinedStores(Path path) {
        try {
            return Quarantine.stores(path);
        } catch (IOException failure) {
            throw new StorageException(path + " cannot be read: " + failure, failure);
        }
    }

    /**
     * Quarantines a corrupt store, and leaves this directory empty and with a new ID. The cluster does not know that ID
     * yet, so the server cannot vote. Neither the log nor the state may be open. After a crash, the store is either
     * unchanged, or the next {@link #open} completes the quarantine.
     *
     * @param reason a description of the corruption
     * @throws StorageException if {@link DamageRules} requires a halt instead, or the disk fails
     */
    public synchronized void quarantine(String reason, Instant now) {
        DamageRules.recordIfDiverged(path, reason);
        DamageRules.checkMayQuarantine(path, identity, quarantinedStores().size(), reason);
        quarantineForRecovery(reason, now);
    }

    /** Throws {@link StorageException}, starting with {@code reason}, if the directory's layout prevents a quarantine. */
    public void checkMovable(String reason) throws IOException {
        Quarantine.checkMovable(path, reason);
    }

    /** Quarantines the store even if it is the only copy, and returns its new location. */
    @CanIgnoreReturnValue
    public synchronized Path quarantineForRecovery(String reason, Instant now) {
        try {
            Quarantine quarantine = new Quarantine(path, () -> {});
            Path target = path.resolve(quarantine.freeName(now));
            identity = quarantine.run(identity, reason, now);
            createStoreDirectories();
            return target;
        } catch (IOException failure) {
            throw new StorageException(reason + " The store cannot be quarantined: " + failure, failure);
        }
    }

    private void change(Identity changed) {
        try {
            identityFile.replace(() -> changed.writeTo(identityFile.path()));
        } catch (IOException failure) {
            throw new StorageException(path.resolve("identity") + " cannot be written: " + failure, failure);
        }
        identity = changed;
    }

    /** Releases the lock. A second call does nothing. */
    @Override
    public void close() {
        if (lockFile.isOpen()) {
            release(path, lockFile);
        }
    }
}

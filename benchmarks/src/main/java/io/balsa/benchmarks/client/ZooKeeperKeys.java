package io.balsa.benchmarks.client;

import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** ZooKeeper's puts and gets. They bypass Curator's retries, which would repeat puts whose outcome is unknown. */
abstract class ZooKeeperKeys implements KeyValues {
    static final int ANY_VERSION = -1;
    static final byte[] EMPTY = {};

    /** An asynchronous request, whose callback completes the result. */
    interface Request<T> {
        void send(ZooKeeper session, CompletableFuture<T> result);
    }

    /** Returns the current session. */
    abstract ZooKeeper session() throws Exception;

    @Override
    public void createDirectory(String directory) throws Exception {
        try {
            session().create(path(directory), EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } catch (KeeperException.NodeExistsException _) {
            // Another client has created it.
        }
    }

    @Override
    public CompletableFuture<Long> put(String key, byte[] value) {
        String path = path(key);
        return call((session, result) -> session.setData(
                path,
                value,
                ANY_VERSION,
                (code, _, _, stat) -> {
                    if (code == Code.NONODE.intValue()) {
                        createMissing(session, path, value, result);
                    } else {
                        complete(result, code, revision(stat));
                    }
                },
                null));
    }

    /** Succeeds with revision 0 if another client has just created the key, because the two puts are concurrent. */
    private static void createMissing(ZooKeeper session, String path, byte[] value, CompletableFuture<Long> result) {
        session.create(
                path,
                value,
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, _, _, _, stat) -> complete(result, ignoring(Code.NODEEXISTS, code), revision(stat)),
                null);
    }

    /** Sends {@code getData} right after {@code sync}, since a session's requests are served in order. */
    @Override
    public CompletableFuture<byte[]> get(String key) {
        String path = path(key);
        return call((session, result) -> {
            session.sync(path, (_, _, _) -> {}, null);
            session.getData(
                    path,
                    false,
                    (code, _, _, data, _) -> complete(result, ignoring(Code.NONODE, code), data == null ? EMPTY : data),
                    null);
        });
    }

    <T> CompletableFuture<T> call(Request<T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            request.send(session(), result);
        } catch (Exception failure) { // Curator declares Exception.
            result.completeExceptionally(failure);
        }
        return result;
    }

    static <T> void complete(CompletableFuture<T> result, int code, T value) {
        if (code == Code.OK.intValue()) {
            result.complete(value);
        } else {
            result.completeExceptionally(KeeperException.create(Code.get(code)));
        }
    }

    private static int ignoring(Code harmless, int code) {
        return code == harmless.intValue() ? Code.OK.intValue() : code;
    }

    private static long revision(@Nullable Stat stat) {
        return stat == null ? 0 : stat.getMzxid();
    }

    static String path(String name) {
        return "/" + name;
    }
}

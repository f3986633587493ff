package io.balsa.client.internal.support;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Creates named daemon threads. They get the context class loader of the thread that created the factory, rather than
 * that of whichever thread happens to need one first.
 */
public final class DaemonThreads implements ThreadFactory {
    /** The size of a pool. Several threads keep one slow task from delaying the others. */
    private static final int POOL_THREADS = 4;

    private static final int ELASTIC_THREADS_MAX = 28;
    private static final int IDLE_SECONDS = 30;

    private final String name;
    private final @Nullable ClassLoader loader;
    private final AtomicInteger count = new AtomicInteger();

    public DaemonThreads(String name) {
        this(name, Thread.currentThread().getContextClassLoader());
    }

    private DaemonThreads(String name, @Nullable ClassLoader loader) {
        this.name = name;
        this.loader = loader;
    }

    /** Returns a factory with the same class loader, and {@code suffix} appended to the name. */
    public DaemonThreads named(String suffix) {
        return new DaemonThreads(name + "-" + suffix, loader);
    }

    /** Returns a small pool whose threads start on demand and exit when idle. */
    public ExecutorService newPool() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                POOL_THREADS, POOL_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Returns a pool for tasks that may block, none of which delays another. A burst beyond its platform threads gets
     * virtual threads. It also queues for {@code spare}, because the application may occupy all carrier threads.
     */
    public ExecutorService newElasticPool(Executor spare) {
        return new ThreadPoolExecutor(
                0, ELASTIC_THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), this, (task, _) -> {
                    Runnable once = new FutureTask<>(task, true);
                    spare.execute(once);
                    startVirtual(once);
                });
    }

    /** Starts a virtual thread, which inherits the current thread's {@link InheritableThreadLocal}s. */
    public void startVirtual(Runnable task) {
        newVirtualThread(task).start();
    }

    public Thread newVirtualThread(Runnable task) {
        Thread thread = Thread.ofVirtual().name(name).unstarted(task);
        thread.setContextClassLoader(loader);
        return thread;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
        thread.setDaemon(true);
        thread.setContextClassLoader(loader);
        return thread;
    }
}

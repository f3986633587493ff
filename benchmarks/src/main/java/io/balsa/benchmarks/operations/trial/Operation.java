package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Store.Put;
import io.balsa.benchmarks.client.Store.Recipe;
import io.balsa.benchmarks.report.Figure.Unit;
import java.util.Locale;

/** What can be measured. Each operation is run with a size, whose meaning its {@link Scale} gives. */
public enum Operation {
    PUT("Put", Scale.IN_FLIGHT),
    GET("Get", Scale.IN_FLIGHT),
    FENCED_PUT("Fenced put", Scale.IN_FLIGHT),
    LEASED_PUT("Put with a lease", Scale.IN_FLIGHT),
    TTL_PUT("Put with a TTL", Scale.IN_FLIGHT),
    TXN("Transaction", Scale.IN_FLIGHT),
    APPEND("Append to a queue", Scale.IN_FLIGHT),
    CLIENTS_PUT("Put", Scale.CLIENTS),
    CLIENTS_GET("Get", Scale.CLIENTS),
    COUNTER("One counter", Scale.CLIENTS),
    CAS_COUNTER("One counter in a CAS loop", Scale.CLIENTS),
    LEASE("Lease grant and revoke", Scale.THREADS),
    LOCK("Lock and release", Scale.THREADS),
    SAME_LOCK("Lock and release of the same name", Scale.THREADS),
    CONFIRMED_LOCK("Lock and confirmed release", Scale.THREADS),
    ONE_LOCK("One lock", Scale.CLIENTS),
    FREE_SEMAPHORE("Uncontended semaphore", Scale.THREADS),
    FREE_READ_LOCK("Uncontended read lock", Scale.THREADS),
    FREE_WRITE_LOCK("Uncontended write lock", Scale.THREADS),
    SEMAPHORE("One semaphore with " + Store.PERMITS + " permits", Scale.CLIENTS),
    READ_LOCK("One read lock", Scale.CLIENTS),
    READ_WRITE_LOCK("One read lock with 10% writers", Scale.CLIENTS),
    LIST("List", Scale.KEYS),
    PAGED_LIST("List in pages of 1,000", Scale.KEYS),
    WATCH("Watch events", Scale.KEYS),
    CACHE("Load a cache", Scale.KEYS),
    DELETE("Delete", Scale.KEYS),
    COMMAND_PUT("Command `put`", Scale.NONE),
    COMMAND_GET("Command `get`", Scale.NONE),
    COMMAND_LOCK("Command `lock`", Scale.NONE),
    COMMAND_LOCK_BEYOND_GET("Command `lock`, beyond the time of `get`", Scale.NONE);

    /** The number of names with which a thread takes turns, so that it need not wait for its own last release. */
    private static final int NAMES = 4;

    /** The meanings of a size. */
    public enum Scale {
        /** Asynchronous calls of one client. */
        IN_FLIGHT("in flight", "in flight", 10_000),
        /** Threads that share one client. */
        THREADS("thread", "threads", 10_000),
        /** Clients with one caller each. */
        CLIENTS("client", "clients", 1_000),
        KEYS("key", "keys", 1_000_000),
        NONE("", "", 1);

        public final int max;
        private final String singular;
        private final String plural;

        Scale(String singular, String plural, int max) {
            this.singular = singular;
            this.plural = plural;
            this.max = max;
        }
    }

    public final Scale scale;
    private final String title;

    Operation(String title, Scale scale) {
        this.title = title;
        this.scale = scale;
    }

    /** Measures one round, and returns its result in {@link #unit}. Throws if a call or a check fails. */
    public double measure(Trial trial) throws Exception {
        trial.client(0).createDirectory(trial.directory());
        return switch (this) {
            case PUT, CLIENTS_PUT -> KeyTrials.puts(trial, Put.PLAIN);
            case GET, CLIENTS_GET -> KeyTrials.gets(trial);
            case FENCED_PUT -> KeyTrials.puts(trial, Put.FENCED);
            case LEASED_PUT -> KeyTrials.puts(trial, Put.LEASED);
            case TTL_PUT -> KeyTrials.puts(trial, Put.WITH_TTL);
            case TXN -> KeyTrials.transactions(trial);
            case APPEND -> KeyTrials.appends(trial);
            case COUNTER -> KeyTrials.increments(trial, false);
            case CAS_COUNTER -> KeyTrials.increments(trial, true);
            case LEASE -> KeyTrials.leases(trial);
            case LOCK -> LockTrials.uncontended(trial, Recipe.LOCK, NAMES);
            case SAME_LOCK -> LockTrials.uncontended(trial, Recipe.LOCK, 1);
            case CONFIRMED_LOCK -> LockTrials.uncontended(trial, Recipe.CONFIRMED_LOCK, NAMES);
            case ONE_LOCK -> LockTrials.contended(trial, Recipe.LOCK);
            case FREE_SEMAPHORE -> LockTrials.uncontended(trial, Recipe.SEMAPHORE, NAMES);
            case FREE_READ_LOCK -> LockTrials.uncontended(trial, Recipe.READ_LOCK, NAMES);
            case FREE_WRITE_LOCK -> LockTrials.uncontended(trial, Recipe.WRITE_LOCK, NAMES);
            case SEMAPHORE -> LockTrials.contended(trial, Recipe.SEMAPHORE);
            case READ_LOCK -> LockTrials.contended(trial, Recipe.READ_LOCK);
            case READ_WRITE_LOCK -> LockTrials.readersAndWriters(trial);
            case LIST -> BulkTrials.lists(trial, false);
            case PAGED_LIST -> BulkTrials.lists(trial, true);
            case WATCH -> BulkTrials.events(trial);
            case CACHE -> BulkTrials.cache(trial);
            case DELETE -> BulkTrials.delete(trial);
            case COMMAND_PUT -> CommandTrials.put(trial);
            case COMMAND_GET -> CommandTrials.get(trial);
            case COMMAND_LOCK -> CommandTrials.lock(trial);
            case COMMAND_LOCK_BEYOND_GET -> CommandTrials.lockBeyondGet(trial);
        };
    }

    public boolean isSupportedBy(Protocol protocol) {
        return switch (this) {
            case FREE_SEMAPHORE, FREE_READ_LOCK, FREE_WRITE_LOCK, SEMAPHORE, READ_LOCK, READ_WRITE_LOCK ->
                protocol != Protocol.ETCD;
            case TTL_PUT, LEASE, COMMAND_PUT, COMMAND_GET, COMMAND_LOCK, COMMAND_LOCK_BEYOND_GET ->
                protocol != Protocol.ZOOKEEPER;
            default -> true;
        };
    }

    public Unit unit() {
        return this == CACHE || this == DELETE || scale == Scale.NONE ? Unit.MILLISECONDS : Unit.PER_SECOND;
    }

    /** Returns the number of clients that a trial of this size needs. */
    public int clients(int size) {
        if (scale == Scale.CLIENTS) {
            return size;
        }
        return this == WATCH ? 2 : 1;
    }

    public String title(int size) {
        return scale == Scale.NONE
                ? title
                : String.format(Locale.ROOT, "%s, %,d %s", title, size, size == 1 ? scale.singular : scale.plural);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

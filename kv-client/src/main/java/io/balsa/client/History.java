package io.balsa.client;

import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.ReadSeries;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.request.HistoryCalls;
import io.balsa.client.internal.request.PageSize;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and manages the cluster's history of changes, which is off by default. If authentication is enabled,
 * {@link #enable}, {@link #disable}, {@link #compact} and {@link #advance} require {@link ClusterRight#OPERATE}. This
 * class is thread-safe.
 *
 * <pre>{@code
 * client.history().enable();
 * client.history().versions("app/colour").limit(10).forEach(System.out::println);
 * }</pre>
 *
 * @see BalsaClient#at
 * @see Watched#withPrevious
 */
public final class History {
    private final Calls calls;

    History(Calls calls) {
        this.calls = calls;
    }

    /**
     * Reports whether history is on, its limits, and the revisions that it covers.
     *
     * @param options overrides of the client's defaults for this call
     * @return the status
     * @throws NotAppliedException if the request fails
     */
    public HistoryStatus status(CallOption... options) {
        return calls.await(HistoryCalls.status(resolve(options)));
    }

    /**
     * Asynchronous version of {@link #status}.
     *
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the status
     */
    public CompletableFuture<HistoryStatus> statusAsync(CallOption... options) {
        return calls.start(HistoryCalls.status(resolve(options)));
    }

    /**
     * Returns a view of the current revision, so that several reads or pages show the same state.
     *
     * @param options overrides of the client's defaults for this call
     * @return the view
     * @throws NotAppliedException if the request fails; the code is {@code history_off} if history is off
     */
    public RevisionView pin(CallOption... options) {
        ReadSeries reads = new ReadSeries(calls);
        HistoryStatus status = reads.await(HistoryCalls.status(resolve(options)));
        if (!status.enabled()) {
            throw new NotAppliedException(Problem.HISTORY_OFF, "history is off; turn it on with 'balsa history on'");
        }
        return new RevisionView(calls, reads, status.revision());
    }

    /**
     * Lists the versions of a key, newest first. Further pages are fetched as the stream is consumed, which can throw
     * the same exceptions.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the writes and deletions, or an empty stream if none is known
     * @throws CompactedException if the history is compacted past a page that has not been fetched yet
     * @throws NotAppliedException if the request fails; the code is {@code history_off} if history is off
     */
    public Stream<KeyVersion> versions(String key, CallOption... options) {
        return versions(Key.of(key), options);
    }

    /**
     * Lists the versions of a key, newest first. Further pages are fetched as the stream is consumed, which can throw
     * the same exceptions.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the writes and deletions, or an empty stream if none is known
     * @throws CompactedException if the history is compacted past a page that has not been fetched yet
     * @throws NotAppliedException if the request fails; the code is {@code history_off} if history is off
     */
    public Stream<KeyVersion> versions(Key key, CallOption... options) {
        ReadSeries pages = new ReadSeries(calls);
        PageSize pageSize = PageSize.lazy(PageSize.DEFAULT, resolve(options));
        Function<@Nullable String, VersionPage> fetch = cursor ->
                pageSize.read(size -> pages.await(HistoryCalls.versions(key, size, cursor, resolve(options))));
        return Stream.iterate(
                        fetch.apply(null),
                        page -> page != null,
                        page -> page.more() ? fetch.apply(page.cursor()) : null)
                .flatMap(page -> page.items().stream());
    }

    /**
     * Reads one page of the versions of a key, newest first.
     *
     * @param key the key
     * @param pageSize the maximum number of versions, from 1 to 1,000
     * @param cursor the previous page's {@link VersionPage#cursor}, or null for the first page
     * @param options overrides of the client's defaults for this call
     * @return the page
     * @throws CompactedException if the history has been compacted past the cursor
     * @throws NotAppliedException if the request fails; the code is {@code history_off} if history is off
     */
    public VersionPage versionsPage(Key key, int pageSize, @Nullable String cursor, CallOption... options) {
        return calls.await(HistoryCalls.versions(key, pageSize, cursor, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #versionsPage}.
     *
     * @param key the key
     * @param pageSize the maximum number of versions, from 1 to 1,000
     * @param cursor the previous page's {@link VersionPage#cursor}, or null for the first page
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the page
     */
    public CompletableFuture<VersionPage> versionsPageAsync(
            Key key, int pageSize, @Nullable String cursor, CallOption... options) {
        return calls.start(HistoryCalls.versions(key, pageSize, cursor, resolve(options)));
    }

    /**
     * Like {@link #versionsPage}, with the time of each version.
     *
     * @param key the key
     * @param pageSize the maximum number of versions, from 1 to 1,000
     * @param cursor the previous page's {@link TimedVersionPage#cursor}, or null for the first page
     * @param options overrides of the client's defaults for this call
     * @return the page
     * @throws CompactedException if the history has been compacted past the cursor
     * @throws NotAppliedException if the request fails; the code is {@code history_off} if history is off
     */
    public TimedVersionPage timedVersionsPage(Key key, int pageSize, @Nullable String cursor, CallOption... options) {
        return calls.await(HistoryCalls.timedVersions(key, pageSize, cursor, resolve(options)));
    }

    /**
     * Returns a view of the revision that was current at a time, to about a second.
     *
     * @param time a time in the past, by the leader's clock
     * @param options overrides of the client's defaults for this call
     * @return the view
     * @throws CompactedException if the recorded times do not reach back that far
     * @throws NotAppliedException if the request fails; the code is {@code future_revision} for a time in the future
     */
    public RevisionView at(Instant time, CallOption... options) {
        ReadSeries reads = new ReadSeries(calls);
        return new RevisionView(calls, reads, reads.await(HistoryCalls.revisionAt(time, resolve(options))));
    }

    /**
     * Returns when the last change up to a revision happened, to about a second.
     *
     * @param revision the revision
     * @param options overrides of the client's defaults for this call
     * @return the time by the leader's clock, or empty if none was recorded
     * @throws CompactedException if the revision has left the history
     * @throws NotAppliedException if the request fails; the code is {@code history_off} if history is off
     */
    public Optional<Instant> timeOf(long revision, CallOption... options) {
        return calls.await(HistoryCalls.timeOf(revision, resolve(options)));
    }

    /**
     * Turns history on, starting at the current revision. If history is already on, nothing changes.
     *
     * @param options overrides of the client's defaults for this call
     * @return the new status
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public HistoryStatus enable(CallOption... options) {
        return enable(HistoryLimits.unchanged(), options);
    }

    /**
     * Turns history on with the given limits, or changes the limits if it is already on.
     *
     * @param limits the limits to set
     * @param options overrides of the client's defaults for this call
     * @return the new status
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public HistoryStatus enable(HistoryLimits limits, CallOption... options) {
        Objects.requireNonNull(limits, "limits is null");
        return calls.await(HistoryCalls.enable(limits.maxBytes, limits.maxAge, resolve(options)));
    }

    /**
     * Turns history off and discards it. Current keys are not affected.
     *
     * @param options overrides of the client's defaults for this call
     * @return the new status
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public HistoryStatus disable(CallOption... options) {
        return calls.await(HistoryCalls.disable(resolve(options)));
    }

    /**
     * Discards the history before a revision. This is not needed to limit disk use, because the servers enforce the
     * history's limits automatically.
     *
     * @param revision the oldest revision that remains readable
     * @param options overrides of the client's defaults for this call
     * @return the new status
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public HistoryStatus compact(long revision, CallOption... options) {
        return calls.await(HistoryCalls.compact(revision, resolve(options)));
    }

    /**
     * Raises the cluster's revision, so that later revisions and fencing tokens exceed those of a system that Balsa
     * replaces. History may be off. This cannot be undone.
     *
     * @param revision the new revision; ignored if the cluster's is already that high
     * @param options overrides of the client's defaults for this call
     * @return the new status
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public HistoryStatus advance(long revision, CallOption... options) {
        return calls.await(HistoryCalls.advance(revision, resolve(options)));
    }

    private CallOptions resolve(CallOption... options) {
        return CallOption.resolve(calls.defaults(), options);
    }
}

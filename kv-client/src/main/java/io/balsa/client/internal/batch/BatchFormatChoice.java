package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchFormat;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.write.ServerFeatures;
import io.balsa.client.internal.write.ServerFeatures.Feature;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the format of one lane's batches. Writes are binary if the endpoint allows that. Reads and renewals have no
 * values to escape, so they are always JSON. Thread-safe.
 *
 * <p>A proxy may deny batches, but its denial does not prove that nothing was applied. Writes that cannot be repeated
 * therefore use a format only after an empty batch has tested it.
 */
final class BatchFormatChoice {
    private final Endpoint endpoint;
    private final BatchEntry.Queue queue;
    private final ServerFeatures features;
    private volatile @Nullable BatchFormat tested;

    BatchFormatChoice(Endpoint endpoint, BatchEntry.Queue queue, ServerFeatures features) {
        this.endpoint = endpoint;
        this.queue = queue;
        this.features = features;
    }

    /** Returns the format for the next batch, or null if each operation needs its own request. */
    @Nullable
    BatchFormat next() {
        if (!features.has(endpoint, Feature.BATCHES)) {
            return null;
        }
        return queue.writes() && features.has(endpoint, Feature.BINARY_BATCHES) ? BatchFormat.BINARY : BatchFormat.JSON;
    }

    boolean needsTest(BatchFormat format) {
        return format != tested && features.mayBeProxy(endpoint);
    }

    /** Trusts the format unless it is denied, because an outage must not hold back the writes. */
    void testStarted(BatchFormat format) {
        tested = format;
    }

    void onTestResponse(BatchFormat sent, HttpTransport.Reply reply) {
        // Balsa may reject the batch for being empty.
        if (!Problem.read(reply).code().equals("bad_request")) {
            onError(sent, reply.status());
        }
    }

    /** Records the status of a failed batch. A proxy can reject a format with 400, 403 or 415. */
    void onError(BatchFormat sent, int status) {
        if (sent == BatchFormat.BINARY && (status == 400 || status == 403 || status == 415)) {
            features.markMissing(endpoint, Feature.BINARY_BATCHES);
            tested = null;
        } else if (status == 403 || status == 404 || status == 405 || status == 415) {
            features.markMissing(endpoint, Feature.BATCHES);
            tested = null;
        }
    }
}

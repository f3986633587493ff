package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.client.KeyValues;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Keys;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Outcomes;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Puts and gets through any system's adapters, which the numbered clients share in turn.
 *
 * @param prefix what precedes each key
 */
record AdapterDriver(List<KeyValues> adapters, String prefix, Values values) implements Driver, Reader {
    @Override
    public boolean supports(Kind kind) {
        return !kind.isKubernetes();
    }

    @Override
    public void start(int client, Kind kind, long key, Completion completion) {
        switch (kind) {
            case PUT -> Outcomes.report(adapter(client).put(key(key), values.next()), completion);
            case GET -> Outcomes.report(adapter(client).get(key(key)).thenAccept(this::checkFound), completion);
            case UPDATE, LIST -> completion.failed("not supported");
        }
    }

    /** A missing key reads as an empty value, and would be faster than a real one. */
    private void checkFound(byte[] value) {
        if (value.length == 0 && values.lengthBytes() > 0) {
            throw new IllegalStateException("the key is missing");
        }
    }

    @Override
    public void call(int client, Kind kind, long key, Completion completion) {
        if (kind != Kind.PUT) {
            start(client, kind, key, completion);
            return;
        }
        try {
            adapter(client).putAndWait(key(key), values.next());
            completion.done();
        } catch (Exception failure) { // The client libraries declare Exception.
            completion.failed(Outcomes.reason(failure));
        }
    }

    @Override
    public CompletableFuture<String> read(long key) {
        return adapter(key).get(key(key)).thenApply(value -> new String(value, StandardCharsets.US_ASCII));
    }

    private KeyValues adapter(long number) {
        return adapters.get(Math.floorMod(number, adapters.size()));
    }

    private String key(long number) {
        return prefix.concat(Keys.text(number));
    }

    @Override
    public void close() {
        adapters.forEach(KeyValues::close);
    }
}

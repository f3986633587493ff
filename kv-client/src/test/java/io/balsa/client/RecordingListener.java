package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A watch listener that records each callback as a short string. */
public final class RecordingListener implements WatchListener {
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

    @Override
    public void changed(Changes changes) {
        calls.add(changes.revision()
                + changes.changes().stream()
                        .map(change -> (change.now().isPresent() ? " +" : " -") + change.key())
                        .collect(Collectors.joining()));
    }

    @Override
    public void reset(long revision) {
        calls.add("reset " + revision);
    }

    @Override
    public void progress(long revision) {
        calls.add("progress " + revision);
    }

    @Override
    public void disconnected(String reason) {
        calls.add("disconnected");
    }

    @Override
    public void refused(NotAppliedException reason) {
        calls.add("refused " + reason.getMessage());
    }

    /** Asserts that exactly these callbacks come next. */
    public void expect(String... texts) throws InterruptedException {
        for (String text : texts) {
            assertThat(calls.poll(20, TimeUnit.SECONDS)).isEqualTo(text);
        }
    }

    String next() throws InterruptedException {
        return String.valueOf(calls.poll(20, TimeUnit.SECONDS));
    }

    public List<String> all() {
        return List.copyOf(calls);
    }
}

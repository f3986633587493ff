package io.balsa.server;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.report.elections.Election;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.report.elections.ElectionSummary;
import io.balsa.report.elections.PauseDetector;
import io.balsa.report.elections.PauseHistory;
import io.balsa.report.health.SpeedMeter;
import io.balsa.report.metrics.Metrics;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.LmdbJournal;
import io.balsa.storage.Store;
import java.util.List;

/** Records leader changes and their causes in the election journal, the metrics and the log. */
final class LeadershipMonitor implements AutoCloseable {
    private final Metrics metrics;
    private final PauseHistory commits = new PauseHistory();
    private final SpeedMeter speed = new SpeedMeter();
    private final LmdbJournal journalStore;
    private final ElectionJournal journal;
    private final PauseDetector pauseDetector;

    LeadershipMonitor(ServerConfig config, Store store, Metrics metrics) {
        this.metrics = metrics;
        PauseHistory pauses = new PauseHistory();
        journalStore = LmdbJournal.open(store.directory(), LOG::warn);
        journal = new ElectionJournal(
                config.id(),
                config.timeouts(),
                journalStore.loaded(),
                System::nanoTime,
                System::currentTimeMillis,
                pauses,
                commits,
                this::onElectionEnded);
        pauseDetector = new PauseDetector(pauses, (now, pause, interval) -> {
            speed.paused(now, pause, interval);
            if (pause > 0) {
                metrics.leadership().paused(pause);
            }
        });
    }

    /** Starts detecting process pauses. */
    void start() {
        pauseDetector.start();
    }

    SpeedMeter speed() {
        return speed;
    }

    ElectionJournal journal() {
        return journal;
    }

    /** Creates the observer of the Raft loop, which feeds this monitor. */
    RaftTelemetry telemetry(ServerConfig config) {
        return new RaftTelemetry(config.id(), metrics, journal, commits, speed, config.slowCommitMillis());
    }

    private void onElectionEnded(Election election, boolean amended) {
        journalStore.save(election);
        if (amended) {
            return;
        }
        LOG.info("{}", ElectionSummary.of(List.of(election)).sentence());
        metrics.leadership()
                .election(
                        election.trigger().word(),
                        election.outcome(),
                        election.wasMissed() ? -1 : election.durationMillis(),
                        election.wasMissed() ? -1 : election.leaderlessMillis());
    }

    @Override
    public void close() {
        pauseDetector.close();
        journalStore.close();
    }
}

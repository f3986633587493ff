package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Timeouts;
import org.junit.jupiter.api.Test;

final class RecentCommitsTest {
    private final RecentCommits commits = new RecentCommits(Timeouts.STANDARD);
    private long now = -1_000_000_000;

    private void report(long afterMillis, long index) {
        now += afterMillis * 1_000_000;
        commits.leaderCommitted(2, index, false, now);
    }

    private boolean isRecent(long index) {
        return commits.contains(2, index, now);
    }

    @Test
    void onlyEntriesOfThisTermAfterTheFirstContactAreRecent() {
        assertThat(isRecent(1)).isFalse();
        report(0, 10);
        report(50, 11);
        assertThat(isRecent(10)).isFalse();
        assertThat(isRecent(11)).isTrue();
        assertThat(commits.contains(1, 11, now)).isFalse();
    }

    @Test
    void messagesThatWaitedDuringAPauseOrPartitionAreNotTrusted() {
        report(0, 10);
        report(30_000, 10);
        assertThat(isRecent(11)).isFalse();
        report(5, 20);
        report(1_000, 21);
        assertThat(isRecent(20)).isFalse();
        assertThat(isRecent(21)).isTrue();
    }

    @Test
    void backlogAndStalledTurnGrowOld() {
        for (int index = 1; index <= 100; index++) {
            report(100, index);
        }
        assertThat(isRecent(30)).isFalse();
        assertThat(isRecent(95)).isTrue();
        now += 5_000_000_000L;
        assertThat(isRecent(100)).isFalse();
    }

    @Test
    void entryAfterAPauseIsNoReplay() {
        report(0, 10);
        report(3_000, 11);
        assertThat(isRecent(11)).isFalse();
        assertThat(commits.isSinceStart(2, 11)).isTrue();
        assertThat(commits.isSinceStart(2, 10)).isFalse();
    }

    @Test
    void entryOfAnEarlierTermIsAReplayAfterAllServersRestarted() {
        commits.leaderCommitted(2, 10, true, now);
        assertThat(commits.isSinceStart(1, 9)).isFalse();
        assertThat(commits.isSinceStart(2, 10)).isTrue();
    }

    @Test
    void leaderTrustsWhatItCommitsAfterItsOwnPause() {
        commits.leaderCommitted(2, 10, true, now);
        now += 3_000_000_000L;
        commits.leaderCommitted(2, 11, true, now);
        assertThat(isRecent(10)).isFalse();
        assertThat(isRecent(11)).isTrue();
    }

    @Test
    void pausedLeaderDoesNotTrustWhatItsSuccessorCommittedMeanwhile() {
        commits.leaderCommitted(1, 10, true, now);
        now += 15_000_000_000L;
        commits.leaderCommitted(1, 10, true, now);
        report(5, 20);
        assertThat(isRecent(20)).isFalse();
        report(1_000, 21);
        assertThat(isRecent(20)).isFalse();
        assertThat(isRecent(21)).isTrue();
    }

    @Test
    void leaderThatWasNotPausedTrustsItsSuccessor() {
        commits.leaderCommitted(1, 10, true, now);
        report(50, 12);
        assertThat(isRecent(12)).isTrue();
    }

    @Test
    void newLeaderTrustsItsOwnCommitsImmediately() {
        report(0, 10);
        now += 30_000_000_000L;
        commits.leaderCommitted(3, 13, true, now);
        assertThat(isRecent(11)).isFalse();
        assertThat(commits.contains(3, 13, now)).isTrue();
    }
}

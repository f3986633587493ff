package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static final long SETTLED = 7;
    private static final Input INPUT = loop -> {};
    private static final Input ACKNOWLEDGEMENT = loop -> {};

    private int wakes;
    private final Inbox inbox = new Inbox(2, 2, () -> wakes++);

    @BeforeEach
    void settle() {
        inbox.turnFinished(SETTLED);
    }

    @Test
    void onlyTheFirstOfSeveralQueuedInputsWakesTheRaftLoop() {
        inbox.message(INPUT);
        assertThat(wakes).isEqualTo(1);
        inbox.requests(INPUT, 1);
        inbox.report(INPUT);
        assertThat(wakes).isEqualTo(1);
        assertThat(inbox.take()).containsExactly(INPUT, INPUT, INPUT);
        inbox.turnFinished(SETTLED);
        assertThat(wakes).isEqualTo(1);
        inbox.report(INPUT);
        assertThat(wakes).isEqualTo(2);
    }

    @Test
    void inputArrivingDuringALoopIterationTriggersAnotherIteration() {
        inbox.requests(INPUT, 1);
        assertThat(inbox.take()).hasSize(1);
        inbox.requests(INPUT, 1);
        assertThat(wakes).isEqualTo(1);
        inbox.turnFinished(SETTLED);
        assertThat(wakes).isEqualTo(2);
        assertThat(inbox.take()).hasSize(1);
    }

    /** A tick takes what it finds, whoever was woken. */
    @Test
    void newInputWakesTheRaftLoopAfterAnIterationWithoutInputs() {
        inbox.requests(INPUT, 1);
        assertThat(inbox.take()).hasSize(1);
        inbox.turnFinished(SETTLED);
        assertThat(inbox.take()).isEmpty();
        inbox.turnFinished(SETTLED);
        inbox.requests(INPUT, 1);
        assertThat(wakes).isEqualTo(2);
    }

    @Test
    void followerAckOfAnUncommittedIndexWakesTheRaftLoop() {
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED + 1);
        assertThat(wakes).isEqualTo(1);
    }

    @Test
    void followerAckOfACommittedIndexReachesTheRaftLoopOnlyWithTheNextInput() {
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        assertThat(wakes).isZero();
        inbox.requests(INPUT, 1);
        assertThat(wakes).isEqualTo(1);
        assertThat(inbox.take()).containsExactly(ACKNOWLEDGEMENT, INPUT);
    }

    @Test
    void redundantAcknowledgementIsQueuedWithoutWakingTheRaftLoop() {
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        assertThat(inbox.take()).containsExactly(ACKNOWLEDGEMENT);
        assertThat(wakes).isZero();
    }

    @Test
    void redundantAcknowledgementsKeepTheirOrderAmongOtherInputs() {
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED + 1);
        assertThat(wakes).isEqualTo(1);
        assertThat(inbox.take()).containsExactly(ACKNOWLEDGEMENT, ACKNOWLEDGEMENT);
        inbox.turnFinished(SETTLED);
        inbox.requests(INPUT, 1);
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        assertThat(wakes).isEqualTo(2);
        assertThat(inbox.take()).containsExactly(INPUT, ACKNOWLEDGEMENT);
    }

    @Test
    void queuedAcknowledgementDoesNotWakeTheRaftLoopIfItsIndexIsCommittedMeanwhile() {
        inbox.turnFinished(SETTLED - 1);
        assertThat(inbox.take()).isEmpty();
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        inbox.turnFinished(SETTLED);
        assertThat(wakes).isZero();
        inbox.message(INPUT);
        assertThat(inbox.take()).containsExactly(ACKNOWLEDGEMENT, INPUT);
    }

    @Test
    void deferredAcknowledgementWakesTheRaftLoopOnceTheLogAdvances() {
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        assertThat(wakes).isZero();
        inbox.turnFinished(SETTLED + 1);
        assertThat(wakes).isEqualTo(1);
    }

    @Test
    void evenARedundantFollowerAckWakesTheRaftLoopWhileItHasPendingWork() {
        inbox.turnFinished(-1);
        inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED);
        assertThat(wakes).isEqualTo(1);
    }

    @Test
    void followerAckIsRejectedWhenTheInboxIsFull() {
        assertThat(inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED)).isTrue();
        assertThat(inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED)).isTrue();
        assertThat(inbox.acknowledgement(ACKNOWLEDGEMENT, SETTLED)).isFalse();
    }

    @Test
    void inputRejectedByAFullOrClosedInboxDoesNotWakeTheRaftLoop() {
        inbox.requests(INPUT, 1);
        inbox.requests(INPUT, 1);
        assertThat(inbox.requests(INPUT, 1)).isEqualTo(Refusal.BUSY);
        inbox.close();
        assertThat(inbox.requests(INPUT, 1)).isEqualTo(Refusal.STOPPING);
        assertThat(inbox.message(INPUT)).isFalse();
        inbox.report(INPUT);
        assertThat(wakes).isEqualTo(1);
        assertThat(inbox.take()).as("what came before").hasSize(2);
    }
}

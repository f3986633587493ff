package io.balsa.kv.codec;

import io.balsa.kv.Outcome;
import java.nio.ByteBuffer;

/**
 * Encodes lease and lock outcomes for {@link OutcomeCodec}; stateless.
 *
 * <pre>
 *   kind 10  Granted        lease:8 | ttlMillis:8
 *   kind 11  Waiting        lease:8 | ttlMillis:8
 *   kind 12  Ended          leases:8 | keys:8
 *   kind 13  LeaseNotFound  lease:8
 *   kind 14  LeasesFull     max:8 | isKeyLimit:1
 *   kind 15  LockHeld       fence:8 | value, to the end
 *   kind 16  FenceLost      holder:8
 *   kind 20  LeaseExists    lease:8
 *   kind 23  SteppingDown   lease:8
 *   kind 24  NoWaiter       fence:8
 *   kind 25  Renewed        count:2 | ttlMillis:8 for each
 * </pre>
 */
final class LeaseOutcomeCodec {
    private static final byte GRANTED = 10;
    private static final byte WAITING = 11;
    private static final byte ENDED = 12;
    private static final byte LEASE_NOT_FOUND = 13;
    private static final byte LEASES_FULL = 14;
    private static final byte LOCK_HELD = 15;
    private static final byte FENCE_LOST = 16;
    private static final byte LEASE_EXISTS = 20;
    private static final byte STEPPING_DOWN = 23;
    private static final byte NO_WAITER = 24;
    private static final byte RENEWED = 25;

    private LeaseOutcomeCodec() {}

    /**
     * Returns the encoded size without the version, kind and revision; 0 if the outcome does not concern a lease or
     * lock.
     */
    static int bytes(Outcome outcome) {
        if (outcome instanceof Outcome.LockHeld held) {
            return 8 + held.value().remaining();
        }
        if (outcome instanceof Outcome.Renewed renewed) {
            return LeaseCodec.numbersBytes(renewed.ttlMillis());
        }
        if (outcome instanceof Outcome.LeasesFull) {
            return 9;
        }
        if (outcome instanceof Outcome.LeaseNotFound
                || outcome instanceof Outcome.LeaseExists
                || outcome instanceof Outcome.SteppingDown
                || outcome instanceof Outcome.NoWaiter
                || outcome instanceof Outcome.FenceLost) {
            return 8;
        }
        boolean hasTwo = outcome instanceof Outcome.Granted
                || outcome instanceof Outcome.Waiting
                || outcome instanceof Outcome.Ended;
        return hasTwo ? 16 : 0;
    }

    static void encode(Outcome outcome, ByteBuffer out) {
        if (outcome instanceof Outcome.Granted granted) {
            begin(GRANTED, outcome, out).putLong(granted.lease()).putLong(granted.ttlMillis());
        } else if (outcome instanceof Outcome.Waiting waiting) {
            begin(WAITING, outcome, out).putLong(waiting.lease()).putLong(waiting.ttlMillis());
        } else if (outcome instanceof Outcome.Ended ended) {
            begin(ENDED, outcome, out).putLong(ended.leases()).putLong(ended.keys());
        } else if (outcome instanceof Outcome.LeaseNotFound notFound) {
            begin(LEASE_NOT_FOUND, outcome, out).putLong(notFound.lease());
        } else if (outcome instanceof Outcome.LeasesFull full) {
            begin(LEASES_FULL, outcome, out).putLong(full.max()).put((byte) (full.isKeyLimit() ? 1 : 0));
        } else if (outcome instanceof Outcome.LockHeld held) {
            begin(LOCK_HELD, outcome, out)
                    .putLong(held.fence())
                    .put(held.value().duplicate());
        } else if (outcome instanceof Outcome.FenceLost lost) {
            begin(FENCE_LOST, outcome, out).putLong(lost.holder());
        } else if (outcome instanceof Outcome.LeaseExists exists) {
            begin(LEASE_EXISTS, outcome, out).putLong(exists.lease());
        } else if (outcome instanceof Outcome.SteppingDown asked) {
            begin(STEPPING_DOWN, outcome, out).putLong(asked.lease());
        } else if (outcome instanceof Outcome.NoWaiter alone) {
            begin(NO_WAITER, outcome, out).putLong(alone.fence());
        } else if (outcome instanceof Outcome.Renewed renewed) {
            LeaseCodec.writeNumbers(renewed.ttlMillis(), begin(RENEWED, outcome, out));
        } else {
            throw new AssertionError("no format for " + outcome);
        }
    }

    private static ByteBuffer begin(byte kind, Outcome outcome, ByteBuffer out) {
        return out.put(kind).putLong(outcome.revision());
    }

    static Outcome decode(byte kind, long revision, ByteBuffer in) {
        return switch (kind) {
            case GRANTED -> new Outcome.Granted(revision, in.getLong(), in.getLong());
            case WAITING -> new Outcome.Waiting(revision, in.getLong(), in.getLong());
            case ENDED -> new Outcome.Ended(revision, in.getLong(), in.getLong());
            case LEASE_NOT_FOUND -> new Outcome.LeaseNotFound(revision, in.getLong());
            case LEASES_FULL -> new Outcome.LeasesFull(revision, (int) in.getLong(), in.get() == 1);
            case LOCK_HELD -> {
                long fence = in.getLong();
                yield new Outcome.LockHeld(
                        revision,
                        fence,
                        ByteBuffer.wrap(OutcomeCodec.readRemaining(in)).asReadOnlyBuffer());
            }
            case FENCE_LOST -> new Outcome.FenceLost(revision, in.getLong());
            case LEASE_EXISTS -> new Outcome.LeaseExists(revision, in.getLong());
            case STEPPING_DOWN -> new Outcome.SteppingDown(revision, in.getLong());
            case NO_WAITER -> new Outcome.NoWaiter(revision, in.getLong());
            case RENEWED -> new Outcome.Renewed(revision, LeaseCodec.readNumbers(in));
            default -> throw new AssertionError("unknown stored outcome type " + kind);
        };
    }
}

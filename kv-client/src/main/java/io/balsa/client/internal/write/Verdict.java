package io.balsa.client.internal.write;

/**
 * What a call must do after an attempt.
 *
 * @param code the error code, in case the call fails with this verdict
 * @param why what happened to the attempt, for messages
 */
public record Verdict(Step step, String code, String why) {
    static final Verdict SUCCESS = new Verdict(Step.SUCCEED, "", "");

    /** Every step but the first two allows another attempt. */
    public enum Step {
        SUCCEED,
        FAIL,
        /** Retry at the same server, which may accept the request in its new form. */
        RESEND,
        FOLLOW_REDIRECT,
        TRY_NEXT_SERVER,
        /** Never use this server again for this call, and fail if none is left. */
        EXCLUDE_SERVER,
        BACK_OFF,
        /** Retry if the token has changed, and fail otherwise. */
        RELOAD_TOKEN,
        /** Learn a newer revision for the idempotency key, and then retry. */
        REFRESH_REVISION
    }
}

package io.balsa.port.admission;

import io.balsa.base.logging.QuietLog;
import org.slf4j.LoggerFactory;

/** Logs requests and connections rejected for lack of capacity, a few times per minute at most. Thread-safe. */
public final class RefusalLog {
    /** The advice to log when a budget that is derived from the heap size is used up. */
    public static final String RAISE_HEAP = "raise BALSA_HEAP";

    private final QuietLog log = new QuietLog(LoggerFactory.getLogger("io.balsa.admission.RefusalLog"));

    /**
     * Logs one rejection.
     *
     * @param refusal what was rejected, and why; equal texts are counted together, so it must contain no client data
     * @param remedy the setting or action that helps
     */
    public void warn(String refusal, String remedy) {
        log.warn(refusal, refusal + "; " + remedy);
    }
}

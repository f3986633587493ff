package io.balsa.port.admission;

/**
 * Tracks what one request uses of the server-wide {@link Admission} limits and of its client's rate limits. Methods
 * that increase the usage throw {@link OverloadException} if a limit is exceeded.
 */
public final class AdmittedRequest {
    /** Exceeds the size of the largest batch of renewals. */
    private static final int RENEWALS_BYTES_MAX = 64 << 10;

    private final Admission admission;
    private final ClientLimiter client;
    private int requests;
    private boolean mayRenew;
    private long bytes;

    AdmittedRequest(Admission admission, ClientLimiter client) {
        this.admission = admission;
        this.client = client;
    }

    /** Sets whether the request may consist of lease renewals, which have a higher limit. */
    public void setMayRenew(boolean may) {
        mayRenew = may;
    }

    public void enter(long bodyBytes) {
        client.countRequest();
        client.countBytes(bodyBytes);
        admission.enter(bodyBytes, mayRenew && bodyBytes <= RENEWALS_BYTES_MAX);
        requests = 1;
        bytes = bodyBytes;
    }

    public void addBytes(long more) {
        admission.addBytes(bytes, more);
        client.countBytes(more);
        bytes += more;
    }

    /** Counts the heap that the parsed request needs beyond its body. It does not count toward the bandwidth limit. */
    public void addHeapBytes(long more) {
        admission.addBytes(bytes, more);
        bytes += more;
    }

    /** Sets the number of bytes that a gRPC stream has buffered for requests that have not been handled yet. */
    public void setBacklog(long total) {
        if (total != bytes) {
            admission.addBacklog(total - bytes);
            bytes = total;
        }
    }

    /** Returns the bytes that this request counts toward the server's memory limit. */
    public long bytes() {
        return bytes;
    }

    public void addRequests(int more) {
        admission.enterMore(more, mayRenew);
        client.countMoreRequests(more);
        requests += more;
    }

    public void leave() {
        if (requests > 0 || bytes > 0) {
            admission.leave(requests, bytes);
            requests = 0;
            bytes = 0;
        }
    }
}

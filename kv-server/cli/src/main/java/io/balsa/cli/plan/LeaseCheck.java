package io.balsa.cli.plan;

import io.balsa.client.BalsaClient;
import io.balsa.client.ForbiddenException;
import io.balsa.client.NotAppliedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds out whether a key can be attached to its former lease again. The servers check this again at the write. */
public final class LeaseCheck {
    static final String LEASE_NOT_FOUND = "lease_not_found";

    private static final int CACHED_MAX = 10_000;

    private final BalsaClient client;
    private final Map<Long, Optional<String>> cache = new HashMap<>();

    public LeaseCheck(BalsaClient client) {
        this.client = client;
    }

    /** Returns why the lease cannot be used. The result is empty if it is usable, and for lease 0 (no lease). */
    public Optional<String> obstacle(long lease) {
        if (cache.size() >= CACHED_MAX) {
            cache.clear();
        }
        return lease == 0 ? Optional.empty() : cache.computeIfAbsent(lease, this::query);
    }

    private Optional<String> query(long lease) {
        if (lease < 0) {
            return Optional.of("lease " + lease + " has a negative ID, which only etcd clients can use");
        }
        try {
            client.leaseInfo(lease);
            return Optional.empty();
        } catch (ForbiddenException foreign) {
            return Optional.of("lease " + lease + " belongs to another user");
        } catch (NotAppliedException failure) {
            if (failure.code().equals(LEASE_NOT_FOUND)) {
                return Optional.of("lease " + lease + " has ended");
            }
            throw failure;
        }
    }
}

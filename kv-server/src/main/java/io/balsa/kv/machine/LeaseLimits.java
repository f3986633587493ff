package io.balsa.kv.machine;

import io.balsa.kv.LeaseCommand;

/** How many leases there may be, and how many keys may be attached to one. Tests use smaller limits. */
record LeaseLimits(int leases, int keys) {
    static final LeaseLimits DEFAULT = new LeaseLimits(LeaseCommand.LEASES_MAX, LeaseCommand.KEYS_MAX);
}

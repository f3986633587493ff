package io.balsa.kv.machine;

import io.balsa.kv.LeaseCommand;

/**
 * The limits of the state machine. They affect the results of commands, so all servers use {@link #DEFAULT}. Tests use
 * smaller ones.
 *
 * @param idempotencyRecords the number of idempotency keys, and separately of write sessions
 * @param idempotencyBytes the size of the idempotency records, and separately of the large outcomes in write sessions
 * @param historyEntryBytes the maximum size of the changes that history records for one log entry
 */
record StateLimits(
        int idempotencyRecords, long idempotencyBytes, int leases, int keysPerLease, long historyEntryBytes) {
    static final StateLimits DEFAULT = new StateLimits(
            KvStateMachine.IDEMPOTENCY_RECORDS_MAX,
            KvStateMachine.IDEMPOTENCY_BYTES_MAX,
            LeaseCommand.LEASES_MAX,
            LeaseCommand.KEYS_MAX,
            History.ENTRY_BYTES_MAX);
}

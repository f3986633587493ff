package io.balsa.client;

/** The work that a {@link PartitionWorker} does for each of its partitions. */
@FunctionalInterface
public interface PartitionTask {
    /**
     * Runs on a dedicated thread while the worker owns the partition, and should return soon after
     * {@code partition.isAlive()} has turned false. The thread is interrupted only after the
     * {@linkplain Partitions#gracePeriod grace period}, or when the lock is lost. A task that returns earlier is started again,
     * with a new fencing token.
     *
     * @param partition the partition, which provides the fencing token
     * @throws Exception if the task fails; the worker logs the error, and starts the task again after one second
     */
    void run(Partition partition) throws Exception;
}

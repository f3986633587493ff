package io.balsa.client.internal.partition;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a worker joins a group.
 *
 * @param ttl the TTL of its registration and of its locks
 * @param grace the time between a request to stop and the task's interrupt
 * @param threads creates the tasks' threads, or null for virtual ones
 */
public record WorkerSpec(
        GroupKeys keys,
        int partitions,
        Duration ttl,
        Duration grace,
        @Nullable ThreadFactory threads) {}

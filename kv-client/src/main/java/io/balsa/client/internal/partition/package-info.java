/**
 * Shares a group's partitions among its workers.
 *
 * <p>{@code GroupMember} registers a worker, reads the {@code Group} from its keys, and stores the next {@code Assignment}.
 * {@code Share} runs an {@code AssignedPartition}, which is an election, for each partition that the worker should own.
 */
@NullMarked
package io.balsa.client.internal.partition;

import org.jspecify.annotations.NullMarked;

/**
 * The limits suite, {@code kv-server/limits}: a {@link Crowd} of clients sends each of the {@link Cases} to real servers with default
 * flags, while a {@link Bystander} holds a lock and writes.
 */
@NullMarked
package io.balsa.tools.limits;

import org.jspecify.annotations.NullMarked;

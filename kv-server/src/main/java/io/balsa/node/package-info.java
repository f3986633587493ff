/** The Raft loop's interfaces to clients, the network and storage. The loop itself is in {@code loop}. */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;

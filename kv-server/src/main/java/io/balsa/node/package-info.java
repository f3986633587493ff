/**
 * Runs the Raft core and the state machine in a single-threaded loop, and defines its interfaces to the network,
 * storage and clients.
 */
@NullMarked
package io.balsa.node;

import org.jspecify.annotations.NullMarked;

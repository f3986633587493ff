/** Runs the Raft core and the state machine in a single-threaded loop. */
@NullMarked
package io.balsa.node.loop;

import org.jspecify.annotations.NullMarked;

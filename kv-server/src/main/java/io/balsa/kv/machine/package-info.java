/** The deterministic state machine. {@link io.balsa.kv.machine.KvStateMachine} applies commands and executes queries. */
@NullMarked
package io.balsa.kv.machine;

import org.jspecify.annotations.NullMarked;

/** Admits writes to the leader's log, adds the leader's own commands, and tracks each write until it has a result. */
@NullMarked
package io.balsa.node.write;

import org.jspecify.annotations.NullMarked;

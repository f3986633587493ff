/** Watches the Raft thread and the other servers from outside that thread, and acts on what it finds. */
@NullMarked
package io.balsa.server.vitals;

import org.jspecify.annotations.NullMarked;

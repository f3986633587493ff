/** Decides when a leader transfers leadership by itself. It reads no clock, so the simulation runs it. */
@NullMarked
package io.balsa.server.handover;

import org.jspecify.annotations.NullMarked;

/** Runs a Balsa server inside an application. Start with {@link io.balsa.embedded.BalsaNode}. */
@NullMarked
package io.balsa.embedded;

import org.jspecify.annotations.NullMarked;

/**
 * Services of the JVM and the operating system, and the differences between operating systems. Other packages ask {@link Platform} for
 * a capability, and never for a name. {@link VertxInternals} isolates the internal API of Vert.x.
 */
@NullMarked
package io.balsa.base.platform;

import org.jspecify.annotations.NullMarked;

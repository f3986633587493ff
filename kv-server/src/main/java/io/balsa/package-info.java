/**
 * The entry points: {@link io.balsa.Main} for the command line, and {@link io.balsa.InProcess} for a server inside
 * another program. {@code TrainingRun} serves the launchers. {@link io.balsa.server.Server} assembles a server.
 */
@NullMarked
package io.balsa;

import org.jspecify.annotations.NullMarked;

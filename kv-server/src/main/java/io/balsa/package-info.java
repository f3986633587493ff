/**
 * The entry points: {@link io.balsa.InProcess} for a server inside another program, and, in the module of the command
 * line, {@code Main} and the launchers' {@code TrainingRun}. {@link io.balsa.server.Server} assembles a server.
 */
@NullMarked
package io.balsa;

import org.jspecify.annotations.NullMarked;

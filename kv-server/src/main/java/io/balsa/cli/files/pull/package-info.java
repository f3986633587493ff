/**
 * {@code balsa pull}, which keeps a directory at one revision of a prefix.
 *
 * <p>{@code Puller} takes a {@code FileSet} from the {@code PrefixSource}, stages it in the {@code TargetDirectory}, checks it,
 * waits for the {@code RolloutLock}, switches and reloads. One thread does all of that; other threads only wake it.
 */
@NullMarked
package io.balsa.cli.files.pull;

import org.jspecify.annotations.NullMarked;

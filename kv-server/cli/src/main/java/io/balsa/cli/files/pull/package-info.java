/**
 * {@code balsa pull}, which keeps a directory at one revision of a prefix.
 *
 * <p>{@code Puller} takes a {@code FileSet} from the {@code PrefixSource}, has the {@code Checker} approve it, waits for the
 * {@code RolloutLock}, switches the {@code TargetDirectory} and reloads. One thread does all of that; other threads wake or stop it.
 */
@NullMarked
package io.balsa.cli.files.pull;

import org.jspecify.annotations.NullMarked;

/**
 * Implements {@code spring.config.import=balsa:PREFIX}. This package is not part of the public API.
 *
 * <p>While Spring Boot processes imports, {@code SlotResolver} only marks their positions among the property sources.
 * {@code ConfigImport} fills those directly afterwards, so that the other environment post-processors see the files.
 * {@code PostProcessors} keeps a {@code Run} for each of them, with what it has read and written. {@code ConfigUpdates}
 * applies later changes: {@code Replay} puts the new files into a trial environment, where only the post-processors that
 * have read a changed property run again, and {@code ImportedSources} switches the application to the result in one step.
 */
@NullMarked
package io.balsa.spring.internal.config;

import org.jspecify.annotations.NullMarked;

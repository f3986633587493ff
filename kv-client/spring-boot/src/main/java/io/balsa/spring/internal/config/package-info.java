/**
 * Implements {@code spring.config.import=balsa:PREFIX}. This package is not part of the public API.
 *
 * <p>While Spring Boot processes imports, {@code SlotResolver} and {@code SlotLoader} only place empty property sources,
 * because a local file that is not loaded yet may configure the connection. {@code Startup} has {@code ConfigImport} fill
 * them directly afterwards, so that later post-processors see the files. {@code ConfigUpdates} applies each push: through
 * {@code CloudRefresh} if the application has Spring Cloud, or else by switching {@code ImportedSources}. {@code Copies}
 * holds back a push that a post-processor's copy would hide. No class runs, wraps or observes another post-processor.
 */
@NullMarked
package io.balsa.spring.internal.config;

import org.jspecify.annotations.NullMarked;

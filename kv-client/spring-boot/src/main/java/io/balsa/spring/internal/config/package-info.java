/**
 * Implements {@code spring.config.import=balsa:PREFIX}. This package is not part of the public API.
 *
 * <p>While Spring Boot processes imports, {@code SlotResolver} only marks their positions among the property sources.
 * {@code ConfigImport} fills those afterwards, when the profiles and the client's settings are final, and
 * {@code ConfigUpdates} applies later changes.
 */
@NullMarked
package io.balsa.spring.internal.config;

import org.jspecify.annotations.NullMarked;

/**
 * Micrometer metrics and OpenTelemetry tracing for the Balsa client. Each library is required only if its observer is
 * used.
 *
 * <p>For different metric names or another library, implement {@link io.balsa.client.ClientObserver}.
 */
@NullMarked
package io.balsa.telemetry;

import org.jspecify.annotations.NullMarked;

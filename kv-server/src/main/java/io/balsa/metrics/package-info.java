/**
 * The Prometheus metrics, with one class per area, all available through {@link io.balsa.metrics.Metrics}.
 *
 * <p>Callers update counters and histograms directly, without allocation on hot paths. Gauges read the node's status
 * when scraped.
 */
@NullMarked
package io.balsa.metrics;

import org.jspecify.annotations.NullMarked;

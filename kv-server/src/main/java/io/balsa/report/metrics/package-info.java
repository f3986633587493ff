/**
 * The Prometheus metrics, with one class per area, all available through {@link io.balsa.report.metrics.Metrics}.
 *
 * <p>Callers update counters and histograms directly, without allocation on hot paths. Gauges read the node's status
 * when scraped.
 */
@NullMarked
package io.balsa.report.metrics;

import org.jspecify.annotations.NullMarked;

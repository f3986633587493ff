/**
 * Computes the health of a cluster from what its servers report. {@code /v1/cluster} serves the result, and
 * {@code balsa status}, {@code balsa member list}, {@code balsa doctor} and the dashboard display it.
 *
 * <p>{@link io.balsa.report.health.HealthCheck} turns {@link io.balsa.report.health.Observations} into a
 * {@link io.balsa.report.health.ClusterHealth}. Nothing here uses the network or a clock.
 */
@NullMarked
package io.balsa.report.health;

import org.jspecify.annotations.NullMarked;

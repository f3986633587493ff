/**
 * Inspects a cluster from outside, for {@code balsa status}, {@code balsa member list} and {@code balsa doctor}. A
 * {@link io.balsa.cli.cluster.Surveyor} queries every endpoint, and the resulting {@link io.balsa.cli.cluster.Survey}
 * adds what only a client can see to the cluster's own health verdict.
 */
@NullMarked
package io.balsa.cli.cluster;

import org.jspecify.annotations.NullMarked;

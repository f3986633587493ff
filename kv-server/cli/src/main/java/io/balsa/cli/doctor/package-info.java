/**
 * {@code balsa doctor}: diagnoses a host or a running cluster without changing it. {@code DiskCheck}, {@code HostCheck}
 * and {@code NetworkCheck} examine the host, {@code ClusterCheck} examines the cluster, and {@code Diagnosis} collects
 * the findings.
 */
@NullMarked
package io.balsa.cli.doctor;

import org.jspecify.annotations.NullMarked;

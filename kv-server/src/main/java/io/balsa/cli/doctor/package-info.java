/**
 * {@code balsa doctor}: what is wrong with this machine as a server's, or with a running cluster. It changes nothing.
 *
 * <p>{@link io.balsa.cli.doctor.Doctor} is the command, and {@code Diagnosis} what it tells. Of a machine, {@code DiskCheck}, {@code HostCheck}
 * and {@code NetworkCheck} each look at a part, given a {@link io.balsa.cli.doctor.ServerPlan}. Of a cluster, {@code ClusterLook} collects what all
 * servers say, through {@code Question}s, and {@code ClusterCheck} judges that.
 */
@NullMarked
package io.balsa.cli.doctor;

import org.jspecify.annotations.NullMarked;

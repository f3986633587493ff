/** The etcd services that describe and operate the cluster: Cluster, Maintenance and the HTTP probes. */
@NullMarked
package io.balsa.port.etcd.cluster;

import org.jspecify.annotations.NullMarked;

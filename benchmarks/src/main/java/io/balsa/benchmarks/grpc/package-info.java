/**
 * A light client for etcd's gRPC API, and a load like that of Kubernetes. jetcd uses more CPU per call than the servers
 * do, which hides differences between servers that share its machine. This client calls Netty's HTTP/2 codec directly.
 */
@NullMarked
package io.balsa.benchmarks.grpc;

import org.jspecify.annotations.NullMarked;

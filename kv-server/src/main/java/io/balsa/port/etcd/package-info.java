/**
 * The optional port that serves etcd's v3 API, over gRPC and the JSON gateway. {@link io.balsa.port.etcd.EtcdPort} connects its parts:
 *
 * <ul>
 *   <li>{@code rpc}: the methods, the errors and the interfaces that services are written against
 *   <li>{@code server}: connections, framing, limits, audit and metrics
 *   <li>{@code support}: the services' access to the node
 *   <li>{@code proto}: generated messages, in the module {@code balsa-etcd-proto}
 *   <li>one further package per group of services
 * </ul>
 */
@NullMarked
package io.balsa.port.etcd;

import org.jspecify.annotations.NullMarked;

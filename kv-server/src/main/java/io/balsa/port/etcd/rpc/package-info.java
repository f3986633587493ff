/** The interface between the etcd services and the server that carries their calls. A handler serves gRPC and JSON alike. */
@NullMarked
package io.balsa.port.etcd.rpc;

import org.jspecify.annotations.NullMarked;

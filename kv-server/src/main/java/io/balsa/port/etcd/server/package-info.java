/**
 * Carries calls between clients and the handlers of {@code rpc}, on Vert.x's HTTP/2 and HTTP/1.1 server. It shares TLS, budgets,
 * the audit log and metrics with the native port, and knows nothing of the store. Start with {@code EtcdServer} and {@code
 * ServerCall}.
 */
@NullMarked
package io.balsa.port.etcd.server;

import org.jspecify.annotations.NullMarked;

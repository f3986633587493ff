/**
 * Tests that kill, pause and partition real server processes. {@link ProcessCluster} manages the servers, and
 * {@link TcpProxy} cuts their connections. {@link KvHttp} is a client that never retries, and {@link Writers} generates
 * load and records every outcome.
 */
@NullMarked
package io.balsa.process;

import org.jspecify.annotations.NullMarked;

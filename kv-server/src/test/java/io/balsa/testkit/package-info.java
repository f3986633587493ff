/**
 * Fixtures that tests and tools share. {@link LocalNode} runs a server in the test's JVM, and {@link ProcessCluster}
 * runs servers as processes. {@link KvHttp} is a client that never retries, and {@link Writers} generates load and
 * records every outcome.
 */
@NullMarked
package io.balsa.testkit;

import org.jspecify.annotations.NullMarked;

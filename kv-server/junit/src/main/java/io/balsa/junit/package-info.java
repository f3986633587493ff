/**
 * An in-process Balsa cluster for application tests. Annotate a test class with {@link io.balsa.junit.BalsaCluster} to
 * start a cluster, and use {@link io.balsa.junit.TestCluster} to inject faults.
 */
@NullMarked
package io.balsa.junit;

import org.jspecify.annotations.NullMarked;

/** A minimal application that embeds Balsa, Hazelcast or nothing, controlled by {@code benchmarks/embedded}. */
@NullMarked
package io.balsa.benchmarks.hosts;

import org.jspecify.annotations.NullMarked;

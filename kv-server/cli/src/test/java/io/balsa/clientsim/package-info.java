/**
 * The seeded simulation of the Java client. Real clients run random {@code Workload}s against real {@code Clusters},
 * through a {@code Network} that injects {@code Events}. The clients, the network and the leases share a {@code SimulatedTime}.
 * Start with {@code Scenario}.
 */
@NullMarked
package io.balsa.clientsim;

import org.jspecify.annotations.NullMarked;

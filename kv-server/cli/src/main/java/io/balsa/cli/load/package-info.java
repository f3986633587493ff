/** Load generation: the engine shared by {@code balsa bench} and the benchmarks module, and temporary keys for test traffic. */
@NullMarked
package io.balsa.cli.load;

import org.jspecify.annotations.NullMarked;

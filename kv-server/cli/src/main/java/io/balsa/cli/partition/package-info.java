/** The commands that show and steer the workers of a partitioned service. */
@NullMarked
package io.balsa.cli.partition;

import org.jspecify.annotations.NullMarked;

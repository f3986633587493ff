/** Starts an embedded node, and reports its availability. */
@NullMarked
package io.balsa.spring.internal.embedded;

import org.jspecify.annotations.NullMarked;

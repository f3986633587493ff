/** Fixtures that the tests of several packages share. */
@NullMarked
package io.balsa.testkit;

import org.jspecify.annotations.NullMarked;

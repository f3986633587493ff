/**
 * Planted bugs, which verify that the tests detect errors. {@link io.balsa.bugs.BugZooTest} patches the production
 * sources with one bug at a time, and requires the intended simulation property, script or test to fail.
 */
@NullMarked
package io.balsa.bugs;

import org.jspecify.annotations.NullMarked;

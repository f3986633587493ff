/**
 * Compares every public call of the Java client with the released clients, under generated conditions. {@code Scenarios} has the
 * calls, {@code Row} combines them with the conditions, and {@code CallComparison} checks the results.
 */
@NullMarked
package io.balsa.tools.compatibility.calls;

import org.jspecify.annotations.NullMarked;

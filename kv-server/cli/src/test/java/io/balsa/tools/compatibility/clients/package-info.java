/** Compares released Java clients with the current one. {@code Condition} has the table, and {@code Trial} the checks. */
@NullMarked
package io.balsa.tools.compatibility.clients;

import org.jspecify.annotations.NullMarked;

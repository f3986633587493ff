/** Tests that no server or client takes another cluster for its own. */
@NullMarked
package io.balsa.identity;

import org.jspecify.annotations.NullMarked;

/** The node as both client ports see it: under a caller's identity, and with the sizes of its results. */
@NullMarked
package io.balsa.admission.node;

import org.jspecify.annotations.NullMarked;

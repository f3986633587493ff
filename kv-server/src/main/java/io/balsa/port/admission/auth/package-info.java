/** Attaches the caller's identity to the requests of both client ports. */
@NullMarked
package io.balsa.port.admission.auth;

import org.jspecify.annotations.NullMarked;

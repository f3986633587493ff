/** The {@code /v1/leases} endpoints. */
@NullMarked
package io.balsa.port.http.lease;

import org.jspecify.annotations.NullMarked;

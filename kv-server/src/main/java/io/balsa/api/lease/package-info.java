/** The {@code /v1/leases} and {@code /v1/locks} endpoints. */
@NullMarked
package io.balsa.api.lease;

import org.jspecify.annotations.NullMarked;

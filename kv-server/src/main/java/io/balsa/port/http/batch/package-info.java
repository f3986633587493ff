/** The {@code /v1/batch} endpoint: independent operations in one request. */
@NullMarked
package io.balsa.port.http.batch;

import org.jspecify.annotations.NullMarked;

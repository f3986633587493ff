/** The {@code /v1/batch} endpoint: independent operations in one request. */
@NullMarked
package io.balsa.api.batch;

import org.jspecify.annotations.NullMarked;

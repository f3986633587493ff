/** Selects the server for a request: known endpoints, leader search and member discovery. */
@NullMarked
package io.balsa.client.internal.routing;

import org.jspecify.annotations.NullMarked;

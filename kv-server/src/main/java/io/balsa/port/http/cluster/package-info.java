/**
 * The endpoints for membership, leadership, election history, status and health, and the interfaces that they need from
 * the server.
 */
@NullMarked
package io.balsa.port.http.cluster;

import org.jspecify.annotations.NullMarked;

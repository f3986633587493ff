package io.balsa.port.http.batch;

/**
 * What the operations of a batch need to know about its request.
 *
 * @param startNanos when the request began
 * @param mayBeDeserted whether the client has closed its sending side
 */
record Arrival(long startNanos, boolean mayBeDeserted) {}

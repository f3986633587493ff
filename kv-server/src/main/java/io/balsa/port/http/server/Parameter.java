package io.balsa.port.http.server;

/** The name of a query parameter. */
public record Parameter(String name) {}

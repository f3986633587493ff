package io.balsa.http;

/** The name of a query parameter that at least one route supports. */
public record Parameter(String name) {}

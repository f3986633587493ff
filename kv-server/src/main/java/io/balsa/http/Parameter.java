package io.balsa.http;

/** The name of a query parameter. */
public record Parameter(String name) {}

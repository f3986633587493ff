/**
 * Builds the {@code Call} for each operation of the API, in one class per subject, such as {@code KeyCalls}.
 * {@code ConsistentListing} combines several calls into one listing.
 */
@NullMarked
package io.balsa.client.internal.request;

import org.jspecify.annotations.NullMarked;

/**
 * Runs calls. {@code Calls} admits and tracks them, an {@code Invocation} routes and retries one until its deadline, and
 * {@code Callbacks} delivers its result.
 */
@NullMarked
package io.balsa.client.internal.call;

import org.jspecify.annotations.NullMarked;

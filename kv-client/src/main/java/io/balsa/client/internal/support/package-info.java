/** General-purpose classes for time, threads and text. They depend on no other client package. */
@NullMarked
package io.balsa.client.internal.support;

import org.jspecify.annotations.NullMarked;

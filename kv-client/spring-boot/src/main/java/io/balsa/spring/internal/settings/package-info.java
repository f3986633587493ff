/** Binds the {@code balsa.*} properties, and applies them to a client. */
@NullMarked
package io.balsa.spring.internal.settings;

import org.jspecify.annotations.NullMarked;

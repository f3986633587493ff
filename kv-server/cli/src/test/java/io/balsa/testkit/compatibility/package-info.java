/** The builds, recordings and checks that the compatibility tests share with {@code kv-server/compatibility}. */
@NullMarked
package io.balsa.testkit.compatibility;

import org.jspecify.annotations.NullMarked;

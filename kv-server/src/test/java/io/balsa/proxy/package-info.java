/** Tests that outcomes and names survive ordinary HTTP proxies. */
@NullMarked
package io.balsa.proxy;

import org.jspecify.annotations.NullMarked;

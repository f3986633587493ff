/** Tests through proxies: an imitation by default, and the real programs in the CI step {@code proxies}. */
@NullMarked
package io.balsa.proxies;

import org.jspecify.annotations.NullMarked;

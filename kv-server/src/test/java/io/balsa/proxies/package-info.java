/** Tests with the real nginx, HAProxy and Apache, which {@code .ci/run proxies} installs and runs. */
@NullMarked
package io.balsa.proxies;

import org.jspecify.annotations.NullMarked;

/** Free ports, and network and disk faults, for servers under test. */
@NullMarked
package io.balsa.process;

import org.jspecify.annotations.NullMarked;

/** Tests that kill, pause and partition real server processes. */
@NullMarked
package io.balsa.process;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.balsa.peer.transport;

import org.jspecify.annotations.NullMarked;

/** The {@code /v1/locks} endpoints: acquiring, waiting, releasing, stepping down, and the history of holders. */
@NullMarked
package io.balsa.port.http.lock;

import org.jspecify.annotations.NullMarked;

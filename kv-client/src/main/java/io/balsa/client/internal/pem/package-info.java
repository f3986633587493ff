/** Reads PEM certificates and keys for the client, the server and the command line. Internal: the module does not export it. */
@NullMarked
package io.balsa.client.internal.pem;

import org.jspecify.annotations.NullMarked;

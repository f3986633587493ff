/** Reading of JSON objects, and JSON error messages, shared by the HTTP API and the command line. */
@NullMarked
package io.balsa.json;

import org.jspecify.annotations.NullMarked;

/** Reading and writing of JSON objects, and JSON error messages, shared by the server and the command line. */
@NullMarked
package io.balsa.base.json;

import org.jspecify.annotations.NullMarked;

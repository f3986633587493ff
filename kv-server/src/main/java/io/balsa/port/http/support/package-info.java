/** Code shared by all endpoints: authentication, authorization, common parameters, calls to the node and error responses. */
@NullMarked
package io.balsa.port.http.support;

import org.jspecify.annotations.NullMarked;

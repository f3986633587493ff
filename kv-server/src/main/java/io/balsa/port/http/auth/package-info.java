/** The endpoints that enable authentication and manage users, roles and tokens. */
@NullMarked
package io.balsa.port.http.auth;

import org.jspecify.annotations.NullMarked;

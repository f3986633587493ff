/** General services, which depend on no other part of the server. */
@NullMarked
package io.balsa.base;

import org.jspecify.annotations.NullMarked;

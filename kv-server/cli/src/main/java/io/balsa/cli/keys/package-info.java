/** The commands {@code get}, {@code put}, {@code del}, {@code list}, {@code txn} and {@code watch}. */
@NullMarked
package io.balsa.cli.keys;

import org.jspecify.annotations.NullMarked;

/**
 * Checks that the current build can open the data of earlier releases and serve their clients.
 * {@code kv-server/compatibility} records each release's data and responses. The guarantees are in
 * {@code docs/operating/upgrade.md}.
 */
@NullMarked
package io.balsa.compatibility;

import org.jspecify.annotations.NullMarked;

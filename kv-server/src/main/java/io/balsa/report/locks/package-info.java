/** The recent holders of locks and elections, which each server records as it applies the log. */
@NullMarked
package io.balsa.report.locks;

import org.jspecify.annotations.NullMarked;

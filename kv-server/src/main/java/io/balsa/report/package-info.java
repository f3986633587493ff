/**
 * What a server tells its operators: {@code metrics}, {@code health}, the {@code audit} log, and the history of
 * Raft's {@code elections} and of applications' {@code locks}.
 */
@NullMarked
package io.balsa.report;

import org.jspecify.annotations.NullMarked;

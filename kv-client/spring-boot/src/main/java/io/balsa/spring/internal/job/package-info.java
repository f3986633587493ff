/**
 * Implements {@code @LeaderOnly}. {@code LeaderOnlyPostProcessor} registers each method as a {@code Job}, a
 * {@code JobTimer} claims the runs of each schedule in the {@code JobStore}, and {@code JobMonitor} reports blocked jobs.
 *
 * <p>The loggers are named as if the classes were in {@code io.balsa.spring}, because applications configure them.
 */
@NullMarked
package io.balsa.spring.internal.job;

import org.jspecify.annotations.NullMarked;

/**
 * Records why the leader changed, for diagnostics only. {@link io.balsa.report.elections.ElectionJournal} combines role
 * changes and votes with process pauses and slow commits; {@link io.balsa.report.elections.ElectionSummary} merges the
 * servers' records of one term.
 */
@NullMarked
package io.balsa.report.elections;

import org.jspecify.annotations.NullMarked;

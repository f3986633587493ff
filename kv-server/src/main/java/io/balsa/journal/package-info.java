/**
 * Records why the leader changed, for diagnostics only. {@link io.balsa.journal.ElectionJournal} combines role
 * changes and votes with process pauses and slow commits; {@link io.balsa.journal.ElectionSummary} merges the
 * servers' records of one term.
 */
@NullMarked
package io.balsa.journal;

import org.jspecify.annotations.NullMarked;

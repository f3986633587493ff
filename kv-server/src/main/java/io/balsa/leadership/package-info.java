/**
 * Records why the leader changed, for diagnostics only. {@link io.balsa.leadership.ElectionJournal} combines role
 * changes and votes with process pauses and slow commits; {@link io.balsa.leadership.ElectionSummary} merges the
 * servers' records of one term.
 */
@NullMarked
package io.balsa.leadership;

import org.jspecify.annotations.NullMarked;

/**
 * Why leaders changed. {@link io.balsa.leadership.ElectionJournal} is told each transition and vote of the Raft core, and adds
 * the times, the pauses of the process and the slow commits of the disk; {@link io.balsa.leadership.ElectionSummary} merges what
 * the servers know of a term and tells it in a sentence. Nothing depends on what is kept here.
 */
@NullMarked
package io.balsa.leadership;

import org.jspecify.annotations.NullMarked;

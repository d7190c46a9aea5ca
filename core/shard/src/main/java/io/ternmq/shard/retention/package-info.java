/**
 * Decides which messages are deleted, and when their disk space returns. These are two steps, because all topics share
 * the log's segments.
 * <pre>
 *   Expiry              deletes messages: it advances the first offsets of queues, by a record
 *     GroupHolds            finds what the groups are still owed, which the server's retention time does not delete
 *     OverdueBacklogs       reports what is kept only for them, and blocks what feeds it when the disk is low
 *     Survey (background)   counts each queue's retained bytes, and finds its expired messages
 *   SegmentReclaimer    returns the space
 *     SegmentCleaner        frees one run of segments at a time
 *       SegmentChooser          chooses the segment with the fewest live bytes
 *         DiskPressure              says how much copying the disks of a quorum justify
 *         Erasure                   names the segments whose deleted messages have a deadline
 *       Evacuation              copies what is live to the log's end, and then frees the segment
 *     TrimByAge             a shortcut while no topic needs Expiry: whole segments expire, oldest first
 * </pre>
 * No count or estimate decides that something may be deleted. They only choose a segment, and a scan of the index then
 * finds all that is live in it. A position tells where a record is, and not how old it is.
 */
@NullMarked
package io.ternmq.shard.retention;

import org.jspecify.annotations.NullMarked;

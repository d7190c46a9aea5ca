package io.ternmq.shard.compaction;

import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import java.util.Arrays;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.function.LongPredicate;

/**
 * Tells which of the messages in the index are still needed, as of one moment. A message that is dead then stays dead,
 * so a snapshot errs only towards keeping. Thread-safe.
 *
 * @param queueNos the queues whose messages are moved with their offsets, ascending
 * @param firstOffsets for a queue, the offset before which its messages were delivered
 * @param compactBefore for a queue, the offset before which only the latest message of each key is live
 * @param cancelled by queue number, the offsets of cancelled timers
 * @param halfQueueNo the queue of half messages, which are copied to new offsets; -1 to leave it out
 * @param isPendingHalf tests a position in that queue
 * @param keepsTransactions whether aborted messages and markers are live, which older feature levels cannot move
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Liveness(
        int[] queueNos,
        IntToLongFunction firstOffsets,
        IntToLongFunction compactBefore,
        Map<Integer, LongPredicate> cancelled,
        int halfQueueNo,
        LongPredicate isPendingHalf,
        boolean keepsTransactions) {
    /** Returns a snapshot in which all messages of the queues are live, apart from compaction. */
    public static Liveness of(int[] queueNos, IntToLongFunction compactBefore) {
        return new Liveness(queueNos, queueNo -> 0, compactBefore, Map.of(), -1, position -> false, false);
    }

    /** Returns a copy in which only the latest message of each key is live in this queue, whatever its age. */
    public Liveness compacting(int compactedQueueNo) {
        return new Liveness(
                queueNos,
                firstOffsets,
                queueNo -> queueNo == compactedQueueNo ? Long.MAX_VALUE : compactBefore.applyAsLong(queueNo),
                cancelled,
                halfQueueNo,
                isPendingHalf,
                keepsTransactions);
    }

    boolean hasQueue(int queueNo) {
        return queueNo == halfQueueNo || Arrays.binarySearch(queueNos, queueNo) >= 0;
    }

    /** Like {@link QueueIndex#copy}, for all entries that may be live. */
    int copy(QueueIndex queues, int queueNo, long fromOffset, int countMax, IndexEntries dst) {
        return keepsTransactions
                ? queues.copyUncommitted(queueNo, fromOffset, countMax, dst)
                : queues.copyUnaborted(queueNo, fromOffset, countMax, dst);
    }

    /** Does not look for later messages with the same key. */
    boolean isLive(int queueNo, IndexEntries entries, int i) {
        if (entries.isMarker(i)) {
            return keepsTransactions;
        }
        if (entries.isHole(i) || entries.offset(i) < firstOffsets.applyAsLong(queueNo)) {
            return false;
        }
        if (queueNo == halfQueueNo) {
            return isPendingHalf.test(entries.position(i));
        }
        LongPredicate isCancelled = cancelled.isEmpty() ? null : cancelled.get(queueNo);
        return isCancelled == null || !isCancelled.test(entries.offset(i));
    }
}

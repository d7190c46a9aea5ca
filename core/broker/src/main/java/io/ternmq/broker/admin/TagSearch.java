package io.ternmq.broker.admin;

import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.message.TagHash;
import io.ternmq.shard.catalog.Topic;
import org.agrona.collections.LongArrayList;

/**
 * Finds the log positions of a topic's messages that may have a tag, using the tag hashes in the queue index. One
 * instance per search.
 */
final class TagSearch {
    /** The maximum number of index entries scanned, newest first in each queue. */
    static final int SCAN_MAX = 4_000_000;

    private static final int BLOCK = 1_024;

    private final QueueIndex queues;
    private final LogReader reader;
    private final IndexEntries entries = new IndexEntries(BLOCK);
    private final ReadScratch scratch;

    TagSearch(QueueIndex queues, LogReader reader, ReadScratch scratch) {
        this.queues = queues;
        this.reader = reader;
        this.scratch = scratch;
    }

    /** Returns the positions of the newest messages of each queue, up to the requested count per queue. */
    long[] find(Topic topic, MessageKeyQuery query) {
        LongArrayList found = new LongArrayList();
        int scanMax = Math.max(BLOCK, SCAN_MAX / Math.max(1, topic.queueCount()));
        for (int queueNo : topic.queueNos()) {
            find(queueNo, query, scanMax, found);
        }
        return found.toLongArray();
    }

    private void find(int queueNo, MessageKeyQuery query, int scanMax, LongArrayList found) {
        int tagHash = TagHash.of(query.key());
        long begin = reader.offsetOfTime(queueNo, query.fromMs(), scratch);
        long end = query.toMs() == Long.MAX_VALUE
                ? queues.maxOffset(queueNo)
                : reader.offsetOfTime(queueNo, query.toMs() + 1, scratch);
        begin = Math.max(begin, end - scanMax);
        int left = query.countMax();
        while (end > begin && left > 0) {
            long from = Math.max(begin, end - BLOCK);
            int count = queues.copy(queueNo, from, (int) (end - from), entries);
            for (int i = count - 1; i >= 0 && left > 0; i--) {
                if (!entries.isHole(i) && entries.tagHash(i) == tagHash && entries.offset(i) < end) {
                    found.addLong(entries.position(i));
                    left--;
                }
            }
            end = from;
        }
    }
}

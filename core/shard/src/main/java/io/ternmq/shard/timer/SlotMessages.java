package io.ternmq.shard.timer;

import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.RecordSink;

/** Reads messages from timer slots. Shard thread only. */
final class SlotMessages {
    static final int COUNT_MAX = 64;

    /** The byte limit per command; ignored for the first message. */
    static final int BYTES_MAX = 256 * 1024;

    private static final ReadLimits SOME = new ReadLimits(COUNT_MAX, BYTES_MAX, COUNT_MAX);

    private final CommitLog log;
    private final ReadScratch scratch = new ReadScratch();

    SlotMessages(CommitLog log) {
        this.log = log;
    }

    /** Reads the message at an offset. Returns false if it is corrupt. */
    boolean readOne(int queueNo, long offset, RecordSink sink) {
        ReadResult result = log.reader().read(queueNo, offset, ReadLimits.ONE, TagFilter.ALL, sink, scratch);
        return result.corruptCount() == 0;
    }

    /** Reads from an offset, and returns the offset after the messages read or deleted. */
    long readSome(int queueNo, long fromOffset, RecordSink sink) {
        ReadResult result = log.reader().read(queueNo, fromOffset, SOME, TagFilter.ALL, sink, scratch);
        return result.end() == ReadResult.End.BEFORE_MIN ? log.queues().minOffset(queueNo) : result.nextOffset();
    }
}

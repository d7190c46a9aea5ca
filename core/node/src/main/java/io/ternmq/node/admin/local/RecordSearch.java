package io.ternmq.node.admin.local;

import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.message.RecordSink;

/** Finds one broker's stored records for RocketMQ's clients: only those that the caller may read. Admin threads only. */
public record RecordSearch(LocalShard shard, AdminService service) {

    /** Finds records by key, tag or id, newest first, and returns the log position up to which the search went. */
    public long find(MessageKeyQuery query, RecordSink sink) {
        service.findRecords(query, sink);
        return shard.broker().stats().committedPosition();
    }

    /** Reads the record originally stored at a log position. The sink gets none that is deleted or forbidden. */
    public boolean read(long position, RecordSink sink) {
        return service.readRecord(position, sink);
    }
}

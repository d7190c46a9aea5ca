package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.state.ShardState;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the audit log for longer than other messages. Nearly every shard has one, so it does not count as a topic with
 * its own retention until a trim would delete an entry. Shard thread only, except {@link #set}.
 */
final class AuditRetention {
    private final CommitLog log;
    private final ShardState state;
    private final IndexEntries entry = new IndexEntries(1);
    private volatile TopicRetention wanted = TopicRetention.NONE;

    AuditRetention(CommitLog log, ShardState state) {
        this.log = log;
        this.state = state;
    }

    void set(TopicRetention retention) {
        wanted = retention;
    }

    /** Returns the retention that applies to any topic. */
    TopicRetention of(Topic topic) {
        return topic.name().equals(Names.AUDIT_TOPIC) && applies() ? wanted : topic.retention();
    }

    private boolean applies() {
        return wanted.timeMs() > log.retention().ageMs();
    }

    /** Returns whether entries were moved out of an expired segment, so that their position hides their age. */
    boolean hasMovedEntries() {
        Topic topic = keptTopic();
        return topic != null
                && log.queues().movedEnd(topic.queueNo(0)) > log.queues().minOffset(topic.queueNo(0));
    }

    boolean hasEntriesBefore(long position) {
        Topic topic = keptTopic();
        return topic != null
                && log.queues().copy(topic.queueNo(0), log.queues().minOffset(topic.queueNo(0)), 1, entry) > 0
                && entry.position(0) < position;
    }

    private @Nullable Topic keptTopic() {
        return applies() ? state.topics().get(Names.AUDIT_TOPIC) : null;
    }
}

package io.ternmq.broker.receive;

import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Set;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Compares the actual tags of records whose tag hash matched, to rule out collisions. Not thread-safe. */
final class TagCollisionFilter implements RecordFilter {
    private final Set<String> tags;
    private final MessageRecord record = new MessageRecord();

    private TagCollisionFilter(Set<String> tags) {
        this.tags = tags;
    }

    /** Returns a single-threaded record filter; null if matching the tag hash is enough. */
    static @Nullable RecordFilter matcher(TopicSubscription topicSubscription, boolean isExact) {
        Supplier<RecordFilter> matcher = topicSubscription.matcher();
        if (matcher != null) {
            return matcher.get();
        }
        return isExact && topicSubscription.tagHashes().length > 0
                ? new TagCollisionFilter(topicSubscription.tags())
                : null;
    }

    @Override
    public boolean matches(DirectBuffer buffer, int index, int length) {
        String tag = record.wrap(buffer, index, length).property(PropertyNames.TAGS);
        return tag != null && tags.contains(tag);
    }
}

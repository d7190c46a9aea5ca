package io.ternmq.broker.admin;

import io.ternmq.admin.MessageKeyQuery;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.shard.catalog.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds messages in the shard's key index, which holds ids and keys. Admin threads only. */
final class IndexedMessages implements SearchRules.Storage<MessageView> {
    /** The maximum number of topics in a search across all topics. */
    private static final int TOPICS_MAX = 10_000;

    private final ShardAccess shard;
    private final Messages messages;
    private final @Nullable String topic;

    /** @param topic null for all topics */
    IndexedMessages(ShardAccess shard, @Nullable String topic) {
        this.shard = shard;
        this.messages = new Messages(shard);
        this.topic = topic;
    }

    @Override
    public boolean isIndexed() {
        return true;
    }

    @Override
    public Optional<MessageView> atOffsetId(String text, int bodyBytesMax) {
        try {
            return Optional.ofNullable(messages.at(OffsetMessageId.decode(text).position(), bodyBytesMax))
                    .filter(message -> topic == null || message.topic().equals(topic));
        } catch (MalformedMessageException notOffsetId) {
            return Optional.empty();
        }
    }

    @Override
    public Stream<List<MessageView>> find(
            SearchRules.Criterion criterion, int countMax, int bodyBytesMax, Predicate<MessageView> isEnough) {
        return topics().map(name -> findIn(name, criterion, countMax, bodyBytesMax, isEnough));
    }

    private Stream<String> topics() {
        if (topic != null) {
            return Stream.of(topic);
        }
        Collection<Topic> topics = shard.catalog().topics();
        if (topics.size() > TOPICS_MAX) {
            throw AdminErrors.illegal("topics: " + topics.size() + " (expected: at most " + TOPICS_MAX
                    + " for a search across all topics; specify a topic)");
        }
        return topics.stream().map(Topic::name);
    }

    private List<MessageView> findIn(
            String name,
            SearchRules.Criterion criterion,
            int countMax,
            int bodyBytesMax,
            Predicate<MessageView> isEnough) {
        List<MessageView> found = new ArrayList<>();
        PageSize size = new PageSize();
        MessageRecord record = new MessageRecord();
        String key = criterion.isKey() ? MessageKeys.escape(criterion.text()) : criterion.text();
        messages.find(
                new MessageKeyQuery(name, false, key, 0, Long.MAX_VALUE, countMax * Messages.CANDIDATES_PER_MESSAGE),
                (buffer, index, length, offset) -> {
                    MessageView message = MessageViews.of(record.wrap(buffer, index, length), bodyBytesMax, shard);
                    if (!criterion.matches(
                            message.id(), message.key(), BinaryFields.storedKey(message.properties()::get))) {
                        return true;
                    }
                    found.add(message);
                    var _ = size.add(message, message.body().length);
                    return found.size() < countMax && !size.isFull() && !isEnough.test(message);
                });
        return found;
    }

    /** A dead letter is retried through the group's retry topic. */
    @Override
    public boolean isForOneGroup(MessageView message) {
        return false;
    }

    @Override
    public MessageView header(MessageView message) {
        return message;
    }

    @Override
    public List<MessageView> views(List<MessageView> found, int bodyBytesMax) {
        return found;
    }
}

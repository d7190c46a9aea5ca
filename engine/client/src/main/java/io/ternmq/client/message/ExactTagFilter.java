package io.ternmq.client.message;

import io.ternmq.Filter;
import io.ternmq.engine.FilterTags;
import io.ternmq.engine.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Drops messages that passed the broker's filter only because of a tag hash collision. If the consumer's filter is not
 * a tag filter, every message is kept.
 */
public final class ExactTagFilter implements Predicate<StoredMessage> {

    private final Set<String> tags;

    private ExactTagFilter(Set<String> tags) {
        this.tags = tags;
    }

    public static ExactTagFilter of(Filter filter) {
        return new ExactTagFilter(Set.copyOf(FilterTags.of(filter)));
    }

    /** Returns the messages that match. If the filter is not a tag filter, returns the given list. */
    public List<StoredMessage> matching(List<StoredMessage> messages) {
        return tags.isEmpty() ? messages : messages.stream().filter(this).toList();
    }

    @Override
    public boolean test(StoredMessage message) {
        return tags.isEmpty() || matches(message.headers().tag());
    }

    /** Returns whether a message with this tag, or without one, matches. */
    public boolean matches(Optional<String> tag) {
        return tags.isEmpty() || (tag.isPresent() && tags.contains(tag.get()));
    }

    /** Returns RocketMQ's expression type of a filter: TAG or SQL92. */
    public static String language(Filter filter) {
        return filter.kind() == Filter.Kind.TAG ? "TAG" : "SQL92";
    }
}

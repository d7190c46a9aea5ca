package io.ternmq.remoting.pull;

import io.ternmq.protocol.member.TopicSubscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An LRU cache of parsed subscriptions, for consumers that send theirs with every request. Confined to one event loop.
 */
public final class SubscriptionCache {
    static final int COUNT_MAX = 128;

    private final Map<List<String>, TopicSubscription> byKey = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<List<String>, TopicSubscription> eldest) {
            return size() > COUNT_MAX;
        }
    };

    /** Returns the parsed subscription, with version 0. */
    public TopicSubscription get(String topic, String expressionType, String expression) {
        // An expression this long is invalid, so do not cache it.
        if (expression.length() > TopicSubscription.EXPRESSION_CHARS_MAX) {
            return TopicSubscription.parse(topic, expressionType, expression, 0);
        }
        return byKey.computeIfAbsent(
                List.of(topic, expressionType, expression),
                key -> TopicSubscription.parse(topic, expressionType, expression, 0));
    }

    int count() {
        return byKey.size();
    }
}

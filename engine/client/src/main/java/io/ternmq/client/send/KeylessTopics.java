package io.ternmq.client.send;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The topics that are known to accept messages without a key. A compacted topic rejects such a message together with
 * its whole batch, so messages with and without keys share a batch only for these topics. Thread-safe.
 */
final class KeylessTopics {
    private static final int COUNT_MAX = 10_000;

    private final Set<String> topics = ConcurrentHashMap.newKeySet();

    boolean contains(String topic) {
        return topics.contains(topic);
    }

    /** Records the response to a request that had a message without a key. */
    void onResponse(String topic, boolean isAccepted) {
        if (!isAccepted) {
            topics.remove(topic);
        } else if (!topics.contains(topic)) {
            if (topics.size() >= COUNT_MAX) {
                topics.clear();
            }
            topics.add(topic);
        }
    }
}

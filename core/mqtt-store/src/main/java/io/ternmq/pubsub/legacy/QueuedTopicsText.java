package io.ternmq.pubsub.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.pubsub.QueuedTopics;
import java.util.List;
import java.util.Set;

/** {@code SINCE_MS TOPIC…} */
public final class QueuedTopicsText implements LegacyText<QueuedTopics> {

    @Override
    public QueuedTopics parse(List<String> names, String text) {
        List<String> words = List.of(text.split(" ", -1));
        return new QueuedTopics(Long.parseLong(words.get(0)), Set.copyOf(words.subList(1, words.size())), null, null);
    }
}

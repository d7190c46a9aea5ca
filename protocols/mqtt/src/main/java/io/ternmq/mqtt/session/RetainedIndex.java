package io.ternmq.mqtt.session;

import io.ternmq.mqtt.topic.TopicFilter;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The log position of the retained message of each MQTT topic. Bodies stay on disk. Event loop only. */
final class RetainedIndex {
    private static final int ENTRY_BYTES = 100;

    private final Map<String, Entry> entries = new HashMap<>();
    private final Charge charge;

    /**
     * The location of a retained message.
     *
     * @param topicId see {@link TopicIds}
     */
    record Entry(long position, int topicId) {
        static Entry parse(String text) {
            int blank = text.indexOf(' ');
            return blank < 0
                    ? new Entry(Long.parseLong(text), TopicIds.LEGACY)
                    : new Entry(Long.parseLong(text.substring(0, blank)), Integer.parseInt(text.substring(blank + 1)));
        }

        String text() {
            return topicId == TopicIds.LEGACY ? Long.toString(position) : position + " " + topicId;
        }
    }

    RetainedIndex(MemoryAccount memory) {
        this.charge = memory.newCharge(MemoryUse.METADATA);
    }

    static long heapBytes(String topic) {
        return ENTRY_BYTES + (long) Character.BYTES * topic.length();
    }

    void put(String topic, Entry entry) {
        if (entries.put(topic, entry) == null) {
            charge.add(heapBytes(topic));
        }
    }

    void remove(String topic) {
        if (entries.remove(topic) != null) {
            charge.add(-heapBytes(topic));
        }
    }

    boolean has(String topic) {
        return entries.containsKey(topic);
    }

    @Nullable
    Entry get(String topic) {
        return entries.get(topic);
    }

    /** Returns a live view by MQTT topic, which must not be modified. */
    Iterable<Map.Entry<String, Entry>> entries() {
        return entries.entrySet();
    }

    int count() {
        return entries.size();
    }

    /** Returns the topics with a retained message that match the filter. */
    List<String> match(TopicFilter filter) {
        if (filter.isExact()) {
            return has(filter.toString()) ? List.of(filter.toString()) : List.of();
        }
        return entries.keySet().stream().filter(filter::matches).toList();
    }
}

package io.ternmq.mqtt.session;

import io.ternmq.broker.memory.Charge;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.mqtt.topic.TopicFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The log position of the retained message of each MQTT topic. Bodies stay on disk. Event loop only. */
final class Retained {
    /** No message is retained for the topic. */
    static final long NONE = -1;

    private static final int ENTRY_BYTES = 100;

    private final Map<String, Long> positions = new HashMap<>();
    private final Charge charge;

    Retained(MemoryAccount memory) {
        this.charge = memory.newCharge(MemoryUse.METADATA);
    }

    /** @return what an entry for the topic is charged */
    static long heapBytes(String topic) {
        return ENTRY_BYTES + (long) Character.BYTES * topic.length();
    }

    void put(String topic, long position) {
        if (positions.put(topic, position) == null) {
            charge.add(heapBytes(topic));
        }
    }

    void remove(String topic) {
        if (positions.remove(topic) != null) {
            charge.add(-heapBytes(topic));
        }
    }

    boolean has(String topic) {
        return positions.containsKey(topic);
    }

    /** @return the position, or {@link #NONE} */
    long position(String topic) {
        return positions.getOrDefault(topic, NONE);
    }

    int count() {
        return positions.size();
    }

    /** @return the topics with a retained message that the filter matches */
    List<String> match(TopicFilter filter) {
        if (filter.isExact()) {
            return has(filter.toString()) ? List.of(filter.toString()) : List.of();
        }
        return positions.keySet().stream().filter(filter::matches).toList();
    }
}

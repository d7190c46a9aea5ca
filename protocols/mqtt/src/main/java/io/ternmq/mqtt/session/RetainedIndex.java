package io.ternmq.mqtt.session;

import io.ternmq.admin.Page;
import io.ternmq.node.pubsub.RetainedRef;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.shard.memory.Charge;
import io.ternmq.shard.memory.MemoryAccount;
import io.ternmq.shard.memory.MemoryUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The location of the retained message of each MQTT topic. Bodies stay on disk. Event loop only. */
final class RetainedIndex {
    private static final int ENTRY_BYTES = 100;

    private final Map<String, RetainedRef> entries = new HashMap<>();
    private final Charge charge;

    RetainedIndex(MemoryAccount memory) {
        this.charge = memory.newCharge(MemoryUse.METADATA);
    }

    static long heapBytes(String topic) {
        return ENTRY_BYTES + (long) Character.BYTES * topic.length();
    }

    /** Sets the topic's entry. Returns the previous entry, or null if there was none. */
    @Nullable
    RetainedRef put(String topic, RetainedRef entry) {
        RetainedRef previous = entries.put(topic, entry);
        if (previous == null) {
            charge.add(heapBytes(topic));
        }
        return previous;
    }

    /** Returns the removed entry, or null. */
    @Nullable
    RetainedRef remove(String topic) {
        RetainedRef previous = entries.remove(topic);
        if (previous != null) {
            charge.add(-heapBytes(topic));
        }
        return previous;
    }

    void removeShard(int shard) {
        entries.entrySet().stream()
                .filter(entry -> entry.getValue().shard() == shard)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }

    boolean has(String topic) {
        return entries.containsKey(topic);
    }

    @Nullable
    RetainedRef get(String topic) {
        return entries.get(topic);
    }

    /** Returns a live view by MQTT topic, which must not be modified. */
    Iterable<Map.Entry<String, RetainedRef>> entries() {
        return entries.entrySet();
    }

    /** Returns the next wanted topics in their order. The page may be short without being the last. */
    Page<String> page(String prefix, Predicate<String> isWanted, Page.Request page) {
        List<String> wanted = entries.keySet().stream()
                .filter(topic -> topic.startsWith(prefix) && topic.compareTo(page.after()) > 0 && isWanted.test(topic))
                .toList();
        return Page.byName(wanted, topic -> topic, page);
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

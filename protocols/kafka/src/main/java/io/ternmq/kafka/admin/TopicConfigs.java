package io.ternmq.kafka.admin;

import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.protocol.attribute.Deduplication;
import io.ternmq.protocol.attribute.TopicRetention;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Shows and changes a topic's attributes as Kafka's topic settings. */
final class TopicConfigs implements ConfigResource {
    static final String CLEANUP_POLICY = "cleanup.policy";
    static final String RETENTION_MS = "retention.ms";
    static final String RETENTION_BYTES = "retention.bytes";
    static final String TIMESTAMP_TYPE = "message.timestamp.type";
    static final String COMPACT = "compact";
    static final String DELETE = "delete";
    static final String CREATE_TIME = "CreateTime";

    private static final byte TYPE = 2;

    private final BrokerConfigs broker;

    TopicConfigs(BrokerConfigs broker) {
        this.broker = broker;
    }

    @Override
    public byte type() {
        return TYPE;
    }

    @Override
    public List<Entry> describe(ServerAdmin admin, AdminCaller caller, String name) {
        return entries(admin.topics().settings(NameEscaping.escape(name)).attributes());
    }

    List<Entry> entries(Map<String, String> attributes) {
        Map<String, Entry> entries = new TreeMap<>();
        values(attributes).forEach((name, value) -> entries.put(name, new Entry(name, value, Source.TOPIC, false)));
        Map.of(CLEANUP_POLICY, DELETE, RETENTION_BYTES, "-1", TIMESTAMP_TYPE, CREATE_TIME, "min.insync.replicas", "1")
                .forEach((name, value) -> entries.putIfAbsent(name, new Entry(name, value, Source.DEFAULT, false)));
        entries.computeIfAbsent(
                RETENTION_MS, name -> new Entry(name, Long.toString(broker.retentionMs()), Source.DEFAULT, false));
        return List.copyOf(entries.values());
    }

    TopicAttributes attributes(Map<String, String> values) {
        return TopicAttributes.of(values, broker::uncompactedMs);
    }

    static boolean isCompacted(Map<String, String> attributes) {
        return attributes
                .getOrDefault(CLEANUP_POLICY, "")
                .toLowerCase(Locale.ROOT)
                .startsWith(COMPACT);
    }

    /** Returns the values that were set on the topic. */
    private static Map<String, String> values(Map<String, String> attributes) {
        Map<String, String> values = new TreeMap<>();
        if (attributes.containsKey(CLEANUP_POLICY)) {
            values.put(CLEANUP_POLICY, isCompacted(attributes) ? COMPACT : DELETE);
        }
        TopicRetention retention = TopicRetention.of(attributes);
        if (retention.timeMs() != TopicRetention.DEFAULT) {
            values.put(
                    RETENTION_MS,
                    retention.timeMs() == TopicRetention.UNLIMITED ? "-1" : Long.toString(retention.timeMs()));
        }
        if (retention.bytes() != TopicRetention.UNLIMITED) {
            values.put(RETENTION_BYTES, Long.toString(retention.bytes()));
        }
        String window = attributes.get(Deduplication.WINDOW);
        if (window != null) {
            values.put(Deduplication.WINDOW, window);
        }
        return values;
    }

    /** Sends only the attributes that differ, so that a concurrent change of another one is kept. */
    @Override
    public List<String> alter(
            ServerAdmin admin,
            AdminCaller caller,
            String name,
            UnaryOperator<Map<String, String>> edit,
            boolean validateOnly) {
        String stored = NameEscaping.escape(name);
        Map<String, String> current = admin.topics().settings(stored).attributes();
        Map<String, String> values = values(current);
        if (TopicRetention.of(current).untilConsumed()) {
            values.put(RETENTION_MS, TopicRetention.CONSUMED); // shown as -1, but setting -1 is a change
        }
        Map<String, String> before = attributes(values).attributes();
        TopicAttributes wanted = attributes(edit.apply(values));
        if (isCompacted(before)
                && !isCompacted(wanted.attributes())
                && !wanted.attributes().containsKey(TopicRetention.TIME)) {
            throw TopicAttributes.invalid(
                    RETENTION_MS,
                    "none",
                    "a value in the request that adds the policy delete, because a compacted topic does not store it");
        }
        Map<String, String> changes = new TreeMap<>(wanted.attributes());
        before.keySet().forEach(key -> changes.putIfAbsent(key, ""));
        changes.entrySet().removeAll(before.entrySet());
        if (validateOnly) {
            caller.principal().requireManageTopic(stored);
        } else {
            var unused = admin.topics().update(stored, new TopicAdmin.Change(null, null, null, null, null, changes));
        }
        return wanted.ignored();
    }
}

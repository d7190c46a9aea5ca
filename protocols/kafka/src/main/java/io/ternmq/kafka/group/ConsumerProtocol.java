package io.ternmq.kafka.group;

import io.ternmq.admin.NameEscaping;
import io.ternmq.kafka.codec.MalformedRequestException;
import io.ternmq.kafka.codec.Struct;
import io.ternmq.kafka.codec.WireInput;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the beginning of the subscriptions and assignments that consumers exchange through a classic group. All versions
 * begin alike. The members may use any format, so what cannot be read is treated as empty.
 */
public final class ConsumerProtocol {
    private ConsumerProtocol() {}

    public record Subscription(short version, List<String> topics) {}

    public record Assignment(short version, List<AssignedTopic> topics) {}

    public record AssignedTopic(String topic, List<Integer> partitions) {}

    /** Returns the stored names of the subscribed topics, sorted. */
    static List<String> topics(byte[] subscription) {
        try {
            return decode(Subscription.class, subscription).topics().stream()
                    .map(NameEscaping::escape)
                    .distinct()
                    .sorted()
                    .toList();
        } catch (MalformedRequestException otherFormat) {
            return List.of();
        }
    }

    /** Returns the assigned partitions by the stored name of their topic. */
    static Map<String, List<Integer>> partitions(byte[] assignment) {
        try {
            Map<String, List<Integer>> all = new TreeMap<>();
            for (AssignedTopic topic : decode(Assignment.class, assignment).topics()) {
                all.put(
                        NameEscaping.escape(topic.topic()),
                        topic.partitions().stream()
                                .filter(number -> number >= 0)
                                .toList());
            }
            return Collections.unmodifiableMap(all);
        } catch (MalformedRequestException otherFormat) {
            return Map.of();
        }
    }

    private static <T extends Record> T decode(Class<T> type, byte[] bytes) {
        return Struct.decode(type, new WireInput(ByteBuffer.wrap(bytes)), 0, false);
    }
}

package io.ternmq.coordinator;

import io.ternmq.admin.NameEscaping;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The parts of classic consumers' subscriptions and assignments that the coordinator needs while it assigns their
 * partitions. Topics have their stored names.
 */
final class ConsumerFormat {
    private static final int OWNED_PARTITIONS_SINCE = 1;

    private ConsumerFormat() {}

    /** Returns the partitions that a member kept when it joined. An eager consumer keeps none. */
    static Map<String, List<Integer>> owned(ClassicMember member) {
        return read("subscription", member.protocols().get(0).metadata(), in -> {
            int version = in.getShort();
            for (int count = in.getInt(); count > 0; count--) {
                skip(in, in.getShort());
            }
            if (version < OWNED_PARTITIONS_SINCE) {
                return Map.of();
            }
            skip(in, in.getInt());
            // Some clients put a version of their own on the oldest layout.
            return in.hasRemaining() ? partitions(in) : Map.of();
        });
    }

    static boolean hasUserData(byte[] assignment) {
        return assignment.length > 0
                && read("assignment", assignment, in -> {
                    skip(in, Short.BYTES);
                    var _ = partitions(in);
                    return in.getInt() > 0;
                });
    }

    /** Encodes version 0, which every consumer reads, without user data. */
    static byte[] assignment(Set<AssignedPartition> partitions) {
        Collection<List<AssignedPartition>> topics = AssignedPartition.byTopic(partitions);
        int topicBytes = topics.stream()
                .mapToInt(topic -> Short.BYTES + name(topic).length + Integer.BYTES * (1 + topic.size()))
                .sum();
        ByteBuffer out = ByteBuffer.allocate(Short.BYTES + Integer.BYTES + topicBytes + Integer.BYTES);
        out.putShort((short) 0).putInt(topics.size());
        for (List<AssignedPartition> topic : topics) {
            byte[] name = name(topic);
            out.putShort((short) name.length).put(name).putInt(topic.size());
            topic.forEach(partition -> out.putInt(partition.number()));
        }
        out.putInt(0);
        return out.array();
    }

    private static byte[] name(List<AssignedPartition> ofTopic) {
        return NameEscaping.unescape(ofTopic.get(0).topic()).getBytes(StandardCharsets.UTF_8);
    }

    private static Map<String, List<Integer>> partitions(ByteBuffer in) {
        Map<String, List<Integer>> all = new HashMap<>();
        for (int topics = in.getInt(); topics > 0; topics--) {
            byte[] name = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(name);
            List<Integer> numbers = all.computeIfAbsent(
                    NameEscaping.escape(new String(name, StandardCharsets.UTF_8)), absent -> new ArrayList<>());
            for (int count = in.getInt(); count > 0; count--) {
                numbers.add(in.getInt());
            }
        }
        return all;
    }

    /** @param length negative for a null value */
    private static void skip(ByteBuffer in, int length) {
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + Math.max(0, length));
    }

    private static <T> T read(String what, byte[] bytes, Function<ByteBuffer, T> reader) {
        try {
            return reader.apply(ByteBuffer.wrap(bytes));
        } catch (BufferUnderflowException truncated) {
            throw new GroupException(
                    GroupError.INCONSISTENT_GROUP_PROTOCOL,
                    what + ": " + bytes.length + " bytes in an unknown format (expected: the consumer protocol's)");
        }
    }
}

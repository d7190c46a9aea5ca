package io.ternmq.kafka.share;

import io.ternmq.admin.NameEscaping;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.naming.Names;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Validates the ids in the requests of share consumers. */
final class ShareIds {
    private static final int MEMBER_CHARS_MAX = 255;

    private ShareIds() {}

    /** Returns the stored name of a group that the client may consume in. */
    static String group(KafkaConnection client, @Nullable String groupId) {
        String group = NameEscaping.escapeGroup(Objects.requireNonNullElse(groupId, ""));
        try {
            Names.checkGroup(group);
        } catch (IllegalArgumentException invalid) {
            throw new ShareException(KafkaError.INVALID_REQUEST, String.valueOf(invalid.getMessage()));
        }
        if (!client.principal().mayReceive(group)) {
            throw new ShareException(KafkaError.GROUP_AUTHORIZATION_FAILED, "no right to consume in '" + groupId + "'");
        }
        return group;
    }

    /** Returns the id of a topic, or Kafka's zero id for a missing one. */
    static UUID topic(@Nullable TopicPartitions topic) {
        return topic == null ? new UUID(0, 0) : topic.id();
    }

    static String member(@Nullable String memberId) {
        String id = Objects.requireNonNullElse(memberId, "");
        if (id.isEmpty() || id.length() > MEMBER_CHARS_MAX) {
            throw new ShareException(
                    KafkaError.INVALID_REQUEST,
                    "member id: " + id.length() + " characters (expected: 1.." + MEMBER_CHARS_MAX + ")");
        }
        return id;
    }
}

package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PubSub;

/**
 * The services shared by all sessions.
 *
 * @param messaging serves shared subscriptions
 * @param topicIds detects messages of deleted topics
 */
record SessionContext(
        PubSub pubSub,
        Messaging messaging,
        SessionLimits limits,
        MqttSessionStore store,
        DeliveryMemory memory,
        ApplicationMessageCache cache,

        TopicIds topicIds,
        DroppedMessages dropped,
        RateLimitedLog warnings) {
    MemoryAccount account() {
        return pubSub.memory();
    }

    /** Reports that a limit is reached, and returns the rejection for the client. */
    RejectedException limitReached(LimitKind limit, String client, String what, int max) {
        account().limits().hit(limit, client);
        String detail = "too many " + what + " (expected: at most " + max + ", " + limit.setting() + ")";
        return new RejectedException(ErrorCode.BUSY, detail);
    }
}

package io.ternmq.grpc.convert;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Resource;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.naming.Names;

/** Validates the topic and group names in requests. */
public final class NameRules {
    private NameRules() {}

    /**
     * Returns the validated topic name, without checking that the topic exists.
     *
     * @throws CallRejectedException if the name is invalid or that of a system topic
     */
    public static String topic(Resource topic) {
        String name = topic.getName();
        try {
            Names.checkTopic(name);
        } catch (IllegalArgumentException e) {
            throw new CallRejectedException(Code.ILLEGAL_TOPIC, String.valueOf(e.getMessage()));
        }
        if (Names.isSystemTopic(name)) {
            throw new CallRejectedException(Code.ILLEGAL_TOPIC, "topic: " + name + " (expected: not a system topic)");
        }
        return name;
    }

    /**
     * Returns the name of an existing topic.
     *
     * @throws CallRejectedException if the name is invalid or the topic does not exist
     */
    public static String existing(Resource named, TopicRoutes routes) {
        String name = topic(named);
        if (!routes.exists(name)) {
            throw new CallRejectedException(Code.TOPIC_NOT_FOUND, "the topic '" + name + "' does not exist");
        }
        return name;
    }

    /** @throws CallRejectedException if the name is invalid */
    public static String group(Resource group) {
        try {
            Names.checkGroup(group.getName());
            return group.getName();
        } catch (IllegalArgumentException e) {
            throw new CallRejectedException(Code.ILLEGAL_CONSUMER_GROUP, String.valueOf(e.getMessage()));
        }
    }
}

package io.ternmq.spring.listener;

import java.util.Collections;
import java.util.Set;

/**
 * Identifies a listener and its subscription.
 *
 * @param connection the connection name; empty for the primary one
 * @param topics empty if they are known only after the start
 * @param subject the topics and the filter, for comparison and for error messages
 */
record ListenerDefinition(
        String id,
        String connection,
        String group,
        Set<String> topics,
        String subject,
        boolean isBroadcast,
        boolean autoStartup) {

    /**
     * Checks that two listeners can coexist. Listeners of one group divide a topic's messages between them. So if
     * their subscriptions differ, they must not have a topic in common.
     *
     * @throws InvalidListenerException if the two cannot run in one application
     */
    void requireCompatible(ListenerDefinition other) {
        if (id.equals(other.id)) {
            throw new InvalidListenerException("listener '" + id + "': duplicate id (expected: a unique id)");
        }
        if (!connection.equals(other.connection) || !group.equals(other.group) || subject.equals(other.subject)) {
            return;
        }
        boolean areIndependent = !topics.isEmpty()
                && !other.topics.isEmpty()
                && Collections.disjoint(topics, other.topics)
                && isBroadcast == other.isBroadcast;
        if (!areIndependent) {
            throw new InvalidListenerException("group '" + group + "': listener '" + id + "' wants " + subject
                    + ", listener '" + other.id + "' wants " + other.subject
                    + " (expected: a group of its own for each, or different topics and the same broadcast setting)");
        }
    }
}

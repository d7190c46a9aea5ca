package io.ternmq;

import java.util.Map;

/**
 * The plan of a purge, which {@link Admin#purgeTopic(TopicPurge)} carries out.
 *
 * @param topic the topic name
 * @param messages how many messages it deletes at most
 * @param before the first offset that stays, by the partition's {@linkplain Admin#partitionNumbers number}; a
 *     partition that is not listed keeps all its messages
 */
public record TopicPurge(String topic, long messages, Map<Integer, Long> before) {
    /** Creates the plan with a copy of the map. */
    public TopicPurge {
        before = Map.copyOf(before);
    }
}

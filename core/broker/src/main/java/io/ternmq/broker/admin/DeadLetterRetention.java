package io.ternmq.broker.admin;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.TopicChanges;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives a shard the retention that dead-letter topics got before the shard existed. It is copied once, because each
 * shard defines these topics itself, and later changes are sent to all shards. Admin threads only.
 */
final class DeadLetterRetention {
    private static final StateKey<Boolean> COPIED =
            StateType.of(StateKind.DEAD_LETTER_RETENTION_COPIED, Boolean.class).key();

    private DeadLetterRetention() {}

    /** Returns whether the copy is complete. Safe to repeat; throws a rejection. */
    static boolean copyOnce(Catalog metadata, ShardAccess shard) {
        if (shard.catalog().table().contains(COPIED)) {
            return true;
        }
        if (metadata.position() == 0) {
            return false; // this node has not loaded the metadata yet
        }
        for (Topic topic : metadata.topics()) {
            if (Names.isDeadLetterTopic(topic.name()) && topic.retention().isDeclared()) {
                shard.change(decision -> copy(decision, topic.config()));
            }
        }
        shard.change(decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            decision.put(COPIED, true);
        });
        return true;
    }

    private static void copy(Decision decision, TopicConfig source) {
        Topic known = decision.state().topics().get(source.name());
        if (known == null) {
            TopicChanges.copy(decision, source, null, 0, null);
        } else if (!known.retention().isDeclared()) {
            TopicConfig own = known.config();
            Map<String, String> attributes = new HashMap<>(source.attributes());
            attributes.putAll(own.attributes());
            TopicChanges.copy(
                    decision,
                    new TopicConfig(
                            own.name(),
                            own.readQueues(),
                            own.writeQueues(),
                            own.permission(),
                            own.ordered(),
                            attributes),
                    null,
                    0,
                    null);
        }
    }
}

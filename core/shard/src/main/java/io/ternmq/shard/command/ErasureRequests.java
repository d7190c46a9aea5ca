package io.ternmq.shard.command;

import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.state.ErasureState;

/** Stores the {@link ErasureState}. A command may do so once, since it does not see its own change. */
public final class ErasureRequests {
    private ErasureRequests() {}

    /** Call with a purge or the deletion of a topic. */
    public static void onDeletion(Decision decision, Topic topic) {
        if (topic.requiresErasure()) {
            onDeletion(decision);
        }
    }

    private static void onDeletion(Decision decision) {
        store(decision, ErasureState.of(decision.state()).afterDeletion(decision.nowMs()));
    }

    /** Call when a copy of a deleted message is dropped only now, since a pass may have taken it for live. */
    public static void onCopyDropped(Decision decision) {
        decision.put(TopicDeletion.RETENTION_UNTIL, TopicDeletion.OPEN);
        onDeletion(decision);
    }

    public static void store(Decision decision, ErasureState erasure) {
        if (erasure.equals(ErasureState.IDLE)) {
            decision.delete(ErasureState.KEY);
        } else {
            decision.put(ErasureState.KEY, erasure);
        }
    }
}

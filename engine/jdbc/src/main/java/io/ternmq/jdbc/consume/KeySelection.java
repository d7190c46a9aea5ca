package io.ternmq.jdbc.consume;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Decides which messages of a partition one ordered receive gets. It must be offered every unacknowledged message, in
 * offset order. Not thread-safe.
 */
final class KeySelection {

    private static final Run BLOCKED = new Run();

    private final int perKeyMax;
    private final Map<String, Run> runs = new HashMap<>();
    private final Map<String, UnackedMessage> latest = new HashMap<>();
    private boolean hasKey;
    private boolean isComplete;

    /** The messages of one ordering group that were delivered together, and are still leased. */
    static final class Run {
        int count;
    }

    /** @param perKeyMax 0 to select one ordering group, with any number of messages */
    KeySelection(int perKeyMax) {
        this.perKeyMax = perKeyMax;
    }

    /**
     * Returns whether to deliver the message. If so, the message has joined its run.
     *
     * @param isFree whether it could be delivered if it had no ordering group
     */
    boolean offer(UnackedMessage message, boolean isFree) {
        String key = Objects.requireNonNull(message.orderingGroup);
        UnackedMessage previous = latest.put(key, message);
        if (previous != null) {
            previous.hasSuccessor = true;
        }
        Run run = runs.get(key);
        if (run == BLOCKED || (run == null && hasKey && perKeyMax == 0)) {
            return false;
        }
        if (!isFree || (run != null && perKeyMax > 0 && run.count == perKeyMax)) {
            isComplete = run != null && perKeyMax == 0;
            runs.put(key, BLOCKED);
            return false;
        }
        if (run == null) {
            run = new Run();
            runs.put(key, run);
            hasKey = true;
        }
        message.join(run);
        return true;
    }

    /** Returns whether no later message can be selected. */
    boolean isComplete() {
        return isComplete;
    }
}

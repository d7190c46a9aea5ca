package io.ternmq.protocol.partition;

import java.util.List;

/**
 * Decides which messages an ordered consumer may get after a topic's partition count has changed. A message behind a
 * fence waits until its key has no unfinished message before that fence, in any partition. The rule does not depend on
 * how producers choose partitions.
 *
 * @param unfinished one element for each fence
 */
public record OrderGate(Fences fences, List<Unfinished> unfinished) {
    public static final OrderGate OPEN = new OrderGate(Fences.NONE, List.of());

    /** Returns whether no message has to wait. */
    public boolean isOpen() {
        for (int i = 0; i < unfinished.size(); i++) {
            if (!unfinished.get(i).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the offset from which all messages of a queue wait, or {@link Long#MAX_VALUE}. Do not read them ahead:
     * they could fill the group's in-flight limit, and so block the messages that they wait for.
     */
    public long limit(int queue) {
        for (int i = 0; i < unfinished.size(); i++) {
            if (unfinished.get(i).anyKey()) {
                return fences.all().get(i).end(queue);
            }
        }
        return Long.MAX_VALUE;
    }

    /** @param key the {@linkplain Unfinished#hash hash} of the message's ordering key */
    public boolean holds(int queue, long offset, long key) {
        for (int i = 0; i < unfinished.size(); i++) {
            if (offset >= fences.all().get(i).end(queue) && unfinished.get(i).includes(key)) {
                return true;
            }
        }
        return false;
    }
}

package io.ternmq.broker.request;

import java.util.ArrayList;
import java.util.List;

/** Collects the shard thread's completions until the end of its batch. Shard thread only. */
public final class CommittedReplies {
    private final List<LoopReplies> waiting = new ArrayList<>();

    /** Ends the batch by giving each event loop one task with all its completions. */
    public void flush() {
        for (int i = 0; i < waiting.size(); i++) {
            waiting.get(i).flush();
        }
        waiting.clear();
    }

    void register(LoopReplies replies) {
        waiting.add(replies);
    }
}

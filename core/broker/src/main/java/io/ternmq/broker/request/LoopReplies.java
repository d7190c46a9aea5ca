package io.ternmq.broker.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shard's completions for the connections of one event loop. They are dispatched as one task per batch, so the
 * loop writes once to each connection.
 */
public final class LoopReplies {
    private static final Logger LOG = LoggerFactory.getLogger(LoopReplies.class);

    private final CommittedReplies batch;
    private final Executor loop;
    private final Runnable afterBatch;
    private List<Completion> collected = new ArrayList<>();

    /** @param afterBatch run on the loop after each batch */
    public LoopReplies(CommittedReplies batch, Executor loop, Runnable afterBatch) {
        this.batch = batch;
        this.loop = loop;
        this.afterBatch = afterBatch;
    }

    /** Adds a completion to the current batch. Shard thread only. */
    public void add(Completion completion) {
        if (collected.isEmpty()) {
            batch.register(this);
        }
        collected.add(completion);
    }

    /** Schedules a completion immediately. Callable from any thread. */
    public void run(Completion completion) {
        execute(List.of(completion));
    }

    /** Shard thread only. */
    void flush() {
        List<Completion> finished = collected;
        collected = new ArrayList<>(finished.size());
        execute(finished);
    }

    private void execute(List<Completion> finished) {
        try {
            loop.execute(() -> finish(finished));
        } catch (RejectedExecutionException ignored) {
            // The server is stopping and its connections are closed, so no response is needed.
        }
    }

    private void finish(List<Completion> finished) {
        for (int i = 0; i < finished.size(); i++) {
            finish(finished.get(i));
        }
        afterBatch.run();
    }

    /** Isolates a failing completion from the others. */
    private static void finish(Completion completion) {
        try {
            completion.finish();
        } catch (Throwable e) { // even after an Error, such as running out of memory for a large response, the other
            // requests need their responses
            LOG.error("Failed to send a response", e);
            notifyFailure(completion);
        }
    }

    private static void notifyFailure(Completion failed) {
        try {
            failed.failed();
        } catch (Throwable e) {
            LOG.error("Failed to send the error response to the client", e);
        }
    }
}

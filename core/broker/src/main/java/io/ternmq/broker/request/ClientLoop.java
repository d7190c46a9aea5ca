package io.ternmq.broker.request;

import io.ternmq.broker.command.Command;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Connects the clients of one event loop to the shard. Their commands are processed as one batch after the loop's read
 * round. Use it only on that event loop, except for {@link #replies}.
 */
public final class ClientLoop {
    private final Executor loop;
    private final Predicate<Command> shard;
    private final Runnable shardWork;
    private final Runnable beforeWork;
    private final LoopReplies replies;
    private final Runnable working = this::work;
    private boolean worksSoon;

    /**
     * @param loop runs the clients' completions
     * @param committed collects the shard's completions
     * @param shard enqueues a command; false if the shard is overloaded
     * @param shardWork makes the shard process its queued commands
     * @param beforeWork run each time before {@code shardWork}
     */
    public ClientLoop(
            Executor loop,
            CommittedReplies committed,
            Predicate<Command> shard,
            Runnable shardWork,
            Runnable beforeWork) {
        this.loop = loop;
        this.shard = shard;
        this.shardWork = shardWork;
        this.beforeWork = beforeWork;
        this.replies = new LoopReplies(committed, loop, this::work);
    }

    /** Returns the queue through which other threads run completions on this loop. */
    public LoopReplies replies() {
        return replies;
    }

    /** Submits a command. Returns false if the shard is overloaded. */
    public boolean submit(Command command) {
        boolean taken = shard.test(command);
        if (taken) {
            workSoon();
        }
        return taken;
    }

    /** Schedules {@link #work} for after the loop has read from all readable connections. */
    public void workSoon() {
        if (!worksSoon) {
            worksSoon = true;
            loop.execute(working);
        }
    }

    /** Makes the shard process the submitted commands. */
    public void work() {
        worksSoon = false;
        beforeWork.run();
        shardWork.run();
    }
}

package io.ternmq.node;

import io.ternmq.broker.request.ClientLoop;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An event loop that several callers share. It holds their command channels to this node's shards. */
public final class CallerLoop implements Executor {
    private final Executor loop;
    private final Timer timer;
    private final Runnable afterBatch;

    // Indexed by shard number, and confined to the loop.
    private @Nullable Link[] links = new Link[0];
    private @Nullable CallQueue[] queues = new CallQueue[0];

    /** Runs delayed tasks on the loop. */
    public interface Timer {
        void schedule(long delayMs, Runnable task);
    }

    private record Link(LocalShard shard, ClientLoop commands) {}

    /** @param afterBatch runs on the loop after each batch of callbacks, for example to flush connections */
    public CallerLoop(ScheduledExecutorService loop, Runnable afterBatch) {
        this(
                loop,
                (delayMs, task) -> {
                    var _ = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                },
                afterBatch);
    }

    public CallerLoop(Executor loop, Timer timer, Runnable afterBatch) {
        this.loop = loop;
        this.timer = timer;
        this.afterBatch = afterBatch;
    }

    /**
     * Returns a stand-in for callers that have no event loop and use only this shard. Any thread may use it. Its tasks
     * run on the thread that submits them.
     *
     * @param commands an {@linkplain ClientLoop#inline inline} channel to the shard
     */
    public static CallerLoop inline(LocalShard shard, ClientLoop commands, Timer timer) {
        var inline = new CallerLoop(Runnable::run, timer, () -> {});
        inline.links = new Link[shard.number() + 1];
        inline.links[shard.number()] = new Link(shard, commands);
        return inline;
    }

    /**
     * Runs the task on the event loop, followed by the {@code afterBatch} action. Drops the task if the loop has
     * stopped. Callable from any thread.
     */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(() -> runAsBatch(task));
        } catch (RejectedExecutionException stopped) {
            // The loop's connections are closed, so nobody waits for the task.
        }
    }

    /** Like {@link #execute}, after a delay. */
    public void later(long delayMs, Runnable task) {
        try {
            timer.schedule(delayMs, () -> runAsBatch(task));
        } catch (RejectedExecutionException stopped) {
            // The loop has stopped and its connections are closed, so nobody waits for the task.
        }
    }

    private void runAsBatch(Runnable task) {
        try {
            task.run();
        } finally {
            afterBatch.run();
        }
    }

    /** Makes the shard process this loop's requests after the loop has read from all its connections. */
    public void scheduleWork(LocalShard shard) {
        commands(shard).scheduleWork();
    }

    /** Makes the shard process this loop's requests now. */
    public void work(LocalShard shard) {
        commands(shard).work();
    }

    /** Returns this loop's channel to the shard. Call on the loop. */
    public ClientLoop commands(LocalShard shard) {
        int number = shard.number();
        if (number >= links.length) {
            links = Arrays.copyOf(links, number + 1);
        }
        Link link = links[number];
        if (link == null || link.shard() != shard) {
            link = new Link(shard, shard.broker().clientLoop(loop, afterBatch));
            if (shard.addLoop(this)) {
                links[number] = link;
            }
        }
        return link.commands();
    }

    /** Lets the state of a closed shard be garbage collected. */
    void unlink(LocalShard closed) {
        Link link = links[closed.number()];
        if (link != null && link.shard() == closed) {
            links[closed.number()] = null;
        }
    }

    CallQueue queue(ShardHandle handle) {
        int number = handle.number();
        if (number >= queues.length) {
            queues = Arrays.copyOf(queues, number + 1);
        }
        CallQueue queue = queues[number];
        if (queue == null || queue.handle() != handle) {
            queue = new CallQueue(handle, this);
            queues[number] = queue;
        }
        return queue;
    }
}

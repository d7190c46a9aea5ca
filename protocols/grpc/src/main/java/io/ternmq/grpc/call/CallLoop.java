package io.ternmq.grpc.call;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.shard.command.Command;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** An event loop and the state shared by its calls. Confined to that loop, except for {@link #replies}. */
public final class CallLoop {
    private static final long SWEEP_MS = 1_000;

    private final EventLoop loop;
    private final ClientLoop shard;
    private final Future<?> sweeper;
    private final Set<UnreadResponse> trackUnread = new LinkedHashSet<>();

    /**
     * Creates the loop's state.
     *
     * @param shard the loop's link to the shard
     * @param stalledMs how long a client may leave a response unread
     */
    public CallLoop(EventLoop loop, ClientLoop shard, long stalledMs) {
        this.loop = loop;
        this.shard = shard;
        this.sweeper = loop.scheduleWithFixedDelay(() -> sweep(stalledMs), SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
    }

    /** Callable from any thread. */
    public void close() {
        sweeper.cancel(false);
    }

    /** Returns the queue through which other threads reach this loop. */
    public LoopReplies replies() {
        return shard.replies();
    }

    /** Submits a command to the shard. Returns false if the shard is overloaded. */
    boolean submit(Command command) {
        return shard.submit(command);
    }

    public void later(long delayMs, Runnable work) {
        Future<?> unused = loop.schedule(work, delayMs, TimeUnit.MILLISECONDS);
    }

    void trackUnread(UnreadResponse share) {
        trackUnread.add(share);
    }

    void untrack(UnreadResponse share) {
        trackUnread.remove(share);
    }

    private void sweep(long stalledMs) {
        List.copyOf(trackUnread).forEach(share -> share.checkTimeout(SWEEP_MS, stalledMs));
    }
}

package io.ternmq.grpc.call;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.ternmq.node.CallerLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** An event loop and the state shared by its calls. Confined to that loop, except for {@link #callerLoop}. */
public final class CallLoop {
    private static final long SWEEP_MS = 1_000;

    private final CallerLoop callerLoop;
    private final Future<?> sweeper;
    private final Set<UnreadResponse> trackUnread = new LinkedHashSet<>();

    /**
     * Creates the loop's state.
     *
     * @param stalledMs how long a client may leave a response unread
     */
    public CallLoop(EventLoop loop, long stalledMs) {
        this.callerLoop = new CallerLoop(loop, () -> {});
        this.sweeper = loop.scheduleWithFixedDelay(() -> sweep(stalledMs), SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
    }

    /** Callable from any thread. */
    public void close() {
        sweeper.cancel(false);
    }

    public CallerLoop callerLoop() {
        return callerLoop;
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

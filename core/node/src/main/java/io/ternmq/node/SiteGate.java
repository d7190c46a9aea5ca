package io.ternmq.node;

import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.SiteFence;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides whether this node serves clients. A fenced site sends them away, so that they find the site that has replaced
 * it, and serves only administration. An adapter admits no client once the gate {@linkplain #isClosed is closed}, and
 * disconnects the others in its {@link #onEviction} callback. Thread-safe.
 */
public final class SiteGate {
    /** The error message for a client, if its protocol has a field for one. */
    public static final String REASON = SiteFence.REJECTION;

    /** The eviction begins with the second check that finds the fence, when the earlier writes have their responses. */
    private static final long CHECK_MS = 500;

    private final ShardRouter router;
    private final CallerLoop loop;
    private final Set<Runnable> evictions = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

    /** Confined to the loop. */
    private boolean wasClosed;

    SiteGate(ShardRouter router, CallerLoop loop) {
        this.router = router;
        this.loop = loop;
    }

    public boolean isClosed() {
        try {
            return router.isFenced();
        } catch (RejectedException starting) {
            return false; // such a node knows no users either, and so rejects every request
        }
    }

    /**
     * Runs the action repeatedly, from shortly after the fence on.
     *
     * @param eviction disconnects clients; it runs on the node's own thread, and must not block
     * @return ends the calls
     */
    public Runnable onEviction(Runnable eviction) {
        evictions.add(eviction);
        scheduleCheck();
        return () -> evictions.remove(eviction);
    }

    private void scheduleCheck() {
        if (!evictions.isEmpty() && !isCheckScheduled.getAndSet(true)) {
            loop.later(CHECK_MS, this::check);
        }
    }

    private void check() {
        isCheckScheduled.set(false);
        scheduleCheck();
        boolean isClosed = isClosed();
        if (isClosed && wasClosed) {
            evictions.forEach(Runnable::run);
        }
        wasClosed = isClosed;
    }
}

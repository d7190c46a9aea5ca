package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.shard.SiteFence;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls a store for the site's fence, and applies it to all shards. One thread calls {@link #step}. */
final class FenceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(FenceWatch.class);

    private final SiteState state;
    private final BackupStore store;
    private final Supplier<ServerAdmin> owner;

    private volatile long polledMs;
    private volatile String failure = "";
    private volatile boolean hasFoundFence;
    private boolean isComplete;

    FenceWatch(SiteState state, BackupStore store, Supplier<ServerAdmin> owner) {
        this.state = state;
        this.store = store;
        this.owner = owner;
        this.polledMs = state.nowMs();
    }

    /** Returns the pause before the next step. */
    long step() {
        try {
            poll();
            failure = "";
            polledMs = state.nowMs();
        } catch (IOException | RuntimeException e) {
            failure = BackupWriter.reason(e);
        }
        return failure.isEmpty() ? SiteTiming.FENCE_POLL_MS : SiteTiming.ROUND_MS;
    }

    private void poll() throws IOException {
        Site site = state.site();
        if (site == null || isComplete) {
            return;
        }
        String successor = state.shard().broker().catalog().table().get(SiteFence.KEY);
        Fence fence = successor == null ? Fence.read(store, site.id()) : new Fence(site.id(), "", successor, "");
        if (fence != null) {
            hasFoundFence = true;
            var _ = fence.apply(owner.get());
            isComplete = true;
            LOG.warn("A standby has replaced this site, which accepts no more sends. Restart it with --standby");
        }
    }

    /** Also true if a full disk keeps the site from recording its fence. */
    boolean isFenced() {
        return hasFoundFence || state.isFenced();
    }

    /** Returns why no poll has succeeded for longer than the given time, or null. */
    @Nullable
    String problem(long failingMsMax) {
        String reason = failure;
        return state.isFenced() || state.nowMs() - polledMs <= failingMsMax
                ? null
                : reason.isEmpty() ? "the destination does not respond" : reason;
    }
}

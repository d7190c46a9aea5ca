package io.ternmq.pubsub;

import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays writing MQTT state to {@linkplain PagedMap on-disk pages} until all nodes can read that format. A leader that
 * runs an older version would not find the sessions and retained messages stored there. Event loop only.
 */
final class UpgradeGate implements Callback<String> {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeGate.class);
    private static final long RETRY_MS = 15_000;

    private final PubSubContext context;
    private final StateStore state;
    private final RateLimitedLog warnings;
    private final @Nullable UpgradeCheck check;
    private boolean isOpen;
    private long nextCheckMs;

    UpgradeGate(PubSubContext context, StateStore state, @Nullable UpgradeCheck check) {
        this.context = context;
        this.state = state;
        this.warnings = new RateLimitedLog(LOG, context::nowMs);
        this.check = check;
        this.isOpen = check == null;
    }

    /** Returns whether pages may be written. If not, asks the nodes in the background. */
    boolean isOpen() {
        if (!isOpen && context.nowMs() >= nextCheckMs) {
            nextCheckMs = Long.MAX_VALUE;
            state.offload(
                    reads -> Objects.requireNonNullElse(
                            Objects.requireNonNull(check).problem(), ""),
                    this);
        }
        return isOpen;
    }

    /** @param problem describes a node that may be too old to read pages; empty if there is no such node */
    @Override
    public void onSuccess(String problem) {
        isOpen = problem.isEmpty();
        nextCheckMs = context.nowMs() + RETRY_MS;
        if (!isOpen) {
            warnings.warn(
                    "upgrade",
                    "MQTT's offline sessions and retained messages stay on the heap until all nodes are up and upgraded: "
                            + problem);
        }
    }

    @Override
    public void onRejected(RejectedException rejection) {
        onUnknown(rejection.detail());
    }

    @Override
    public void onUnknown(String detail) {
        onSuccess("the check failed: " + detail);
    }
}

package io.ternmq.shard.permit;

import io.ternmq.protocol.permit.PermitHolder;
import io.ternmq.protocol.permit.PermitReport;
import io.ternmq.protocol.window.FairKeys;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs the exchanges of a shard's groups with limits. Shard thread only, except for {@link #stalls}. */
public final class ShardPermits {

    private final Predicate<String> hasWaitingRequests;
    private final Map<String, Borrower> borrowers = new HashMap<>();

    /** The borrowers that have a report coming, so that idle groups cost nothing. */
    private final Set<Borrower> scheduled = new LinkedHashSet<>();

    /** Each applies one grant, given the time. */
    private final Queue<LongConsumer> responses = new ConcurrentLinkedQueue<>();

    private final Map<String, String> stalls = new ConcurrentHashMap<>();
    private volatile @Nullable PermitLender lender;
    private long dueMs = Long.MAX_VALUE;

    /** @param hasWaitingRequests tests whether a group has long polls in this shard */
    public ShardPermits(Predicate<String> hasWaitingRequests) {
        this.hasWaitingRequests = hasWaitingRequests;
    }

    /** Call before the shard starts. */
    public void setLender(PermitLender newLender) {
        lender = newLender;
    }

    public boolean isShared() {
        return lender != null && lender.isShared();
    }

    /** Returns, by group, why messages wait for something other than their key's limit. */
    public Map<String, String> stalls() {
        return Map.copyOf(stalls);
    }

    /**
     * Starts or stops borrowing for a group.
     *
     * @param keys null if the group is not fair
     */
    public void follow(String group, @Nullable FairKeys keys) {
        FairKeys limited = keys != null && keys.policy().hasLimits() && isShared() ? keys : null;
        Borrower known = borrowers.get(group);
        if (known != null && known.keys != limited) {
            known.stop();
        }
        if (limited != null && !borrowers.containsKey(group)) {
            var borrower = new Borrower(group, limited);
            borrowers.put(group, borrower);
            borrower.schedule();
        }
    }

    public boolean isBorrowing(String group) {
        return borrowers.containsKey(group);
    }

    /** Makes the group report with this id from now on. Returns false if it does not borrow. */
    public boolean joinCensus(String group, long censusId) {
        Borrower borrower = borrowers.get(group);
        if (borrower != null) {
            borrower.censusId = censusId;
            borrower.holder.restartExchange();
            borrower.schedule();
        }
        return borrower != null;
    }

    public void onReceive(String group, long nowMs) {
        Borrower borrower = borrowers.isEmpty() ? null : borrowers.get(group);
        if (borrower != null) {
            borrower.holder.onReceive(nowMs);
        }
    }

    /** Returns when {@link #serve} is next due. */
    public long nextMs(long nowMs) {
        return responses.isEmpty() ? Math.max(nowMs, dueMs) : nowMs;
    }

    /** Applies the grants that have arrived, and sends the reports that are due. */
    public void serve(long nowMs) {
        while (!responses.isEmpty()) {
            responses.remove().accept(nowMs);
        }
        if (nowMs >= dueMs) {
            dueMs = Long.MAX_VALUE;
            List.copyOf(scheduled).forEach(borrower -> borrower.serve(nowMs));
        }
    }

    private final class Borrower {
        private final String group;
        private final FairKeys keys;
        private final PermitHolder holder;
        private long censusId;

        Borrower(String group, FairKeys keys) {
            this.group = group;
            this.keys = keys;
            this.holder = keys.startBorrowing(this::schedule);
        }

        void schedule() {
            scheduled.add(this);
            dueMs = 0;
        }

        void stop() {
            holder.restartExchange();
            keys.stopBorrowing();
            borrowers.remove(group);
            scheduled.remove(this);
            stalls.remove(group);
        }

        void serve(long nowMs) {
            if (!isShared()) {
                stop(); // a starting node has learned that this is the only shard
                return;
            }
            if (holder.delayMs(nowMs) == 0) {
                if (hasWaitingRequests.test(group)) {
                    holder.onReceive(nowMs);
                }
                holder.report(nowMs).ifPresent(this::send);
            }
            stalls.compute(group, (name, old) -> holder.stall(nowMs).orElse(null));
            long delayMs = holder.delayMs(nowMs);
            if (delayMs == Long.MAX_VALUE) {
                scheduled.remove(this);
            } else {
                dueMs = Math.min(dueMs, nowMs + delayMs);
            }
        }

        private void send(PermitReport report) {
            Objects.requireNonNull(lender)
                    .exchange(
                            group,
                            censusId,
                            report,
                            grant -> responses.add(nowMs -> {
                                if (holder.onGrant(report, grant, nowMs)) {
                                    schedule();
                                }
                            }));
        }
    }
}

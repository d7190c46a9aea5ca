package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.protocol.permit.PermitGrant;
import io.ternmq.protocol.permit.PermitHolder;
import io.ternmq.protocol.permit.PermitReport;
import io.ternmq.protocol.window.FairKeys;
import io.ternmq.runtime.message.Awaiting;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Borrows from the {@link StoredLedger} for one group and topic, while the group has limits. Guarded by the lock of the
 * {@link GroupTopic}, which the caller holds unless a method says otherwise.
 */
final class TopicPermits {

    /** The least time between two queries for what other processes have settled, or have left behind. */
    private static final long LOOKUP_MS = 200;

    private final GroupTopic topic;
    private final GroupTopic.Context context;
    private final StoredLedger ledger;

    /** Former names that the ledger may still take for live holders. */
    private final Set<String> retired = new HashSet<>();

    private @Nullable FairKeys keys;
    private @Nullable PermitHolder holder;

    /** The name in the ledger; empty until the next exchange chooses one. */
    private String name = "";

    private int topicId;
    private long validUntilMs = Long.MAX_VALUE;
    private long lookupMs;
    private long timerCount;
    private boolean isExchanging;
    private boolean hasFailed;
    private boolean isClosed;

    TopicPermits(GroupTopic topic, GroupTopic.Context context) {
        this.topic = topic;
        this.context = context;
        this.ledger = new StoredLedger(context.lateAcks().dialect(), context.time());
    }

    /**
     * Starts or stops borrowing, and gives up permits that others may have reclaimed. Call before each delivery.
     *
     * @param current null if the group is not fair
     */
    void follow(@Nullable FairKeys current, long nowMs) {
        FairKeys limited = current != null && current.policy().hasLimits() && !isClosed ? current : null;
        if (limited != keys) {
            retire();
            if (keys != null) {
                keys.stopBorrowing();
            }
            keys = limited;
            holder = limited == null ? null : limited.startBorrowing(this::schedule);
            schedule();
        } else if (holder != null && nowMs >= validUntilMs) {
            validUntilMs = Long.MAX_VALUE;
            holder.forfeit();
            schedule();
        }
    }

    /** Leaves all permits in the ledger under the old name, because leases that use them have left this process. */
    void retire() {
        if (holder != null && !name.isEmpty()) {
            retired.add(name);
            name = "";
            holder.forfeit();
            schedule();
        }
    }

    void onReceive(long nowMs) {
        if (holder != null) {
            holder.onReceive(nowMs);
        }
    }

    /** Call with each heartbeat, which may have claimed partitions. */
    void requestReport() {
        if (holder != null) {
            holder.requestReport();
            schedule();
        }
    }

    /** Takes the lock. */
    boolean isBorrowing() {
        synchronized (topic) {
            return holder != null;
        }
    }

    /** Takes the lock. */
    Optional<String> stall() {
        synchronized (topic) {
            return holder == null
                    ? Optional.empty()
                    : holder.stall(context.time().nowMs());
        }
    }

    private void schedule() {
        long delayMs = holder == null || isExchanging
                ? Long.MAX_VALUE
                : holder.delayMs(context.time().nowMs());
        if (delayMs != Long.MAX_VALUE) {
            exchangeIn(delayMs);
        }
    }

    private void exchangeIn(long delayMs) {
        long timer = ++timerCount;
        context.time().later(Duration.ofMillis(delayMs), () -> {
            synchronized (topic) {
                if (timer == timerCount && !isExchanging && holder != null) {
                    exchange();
                }
            }
        });
    }

    private void exchange() {
        long nowMs = context.time().nowMs();
        boolean looksUp = Math.abs(nowMs - lookupMs) >= LOOKUP_MS;
        Set<String> counted = topic.countLeases(looksUp);
        lookupMs = looksUp ? nowMs : lookupMs;
        PermitHolder from = holder;
        JdbcTopic known = context.topics().cached(topic.topic());
        if (from == null || known == null) {
            return;
        }
        if (counted == null) {
            exchangeIn(LOOKUP_MS / 4);
            return;
        }
        if (name.isEmpty() || topicId != known.id()) {
            retire();
            topicId = known.id();
            name = StoredLedger.newHolder(context.processes().id(), topicId);
        }
        if (topic.wantsRows()) {
            from.onReceive(nowMs);
        }
        Optional<PermitReport> report = from.report(nowMs);
        if (report.isEmpty()) {
            schedule();
            return;
        }
        submit(
                from,
                new StoredLedger.Exchange(
                        topic.group().id(), name, report.get(), counted, Set.copyOf(retired), hasFailed, looksUp));
    }

    private void submit(PermitHolder from, StoredLedger.Exchange exchange) {
        isExchanging = true;
        var _ = context.checkpointing()
                .submitChange("borrowing the permits of fair keys", connection -> store(connection, exchange))
                .exceptionally(failure -> new StoredLedger.Outcome(
                        PermitGrant.rejected(
                                String.valueOf(Awaiting.cause(failure).getMessage())),
                        0))
                .thenAccept(outcome -> {
                    synchronized (topic) {
                        onOutcome(from, exchange, outcome);
                    }
                });
    }

    /** Takes the lock. A report after {@link #leave} would make the others wait for this holder until its timeout. */
    private StoredLedger.Outcome store(Connection connection, StoredLedger.Exchange exchange) throws SQLException {
        synchronized (topic) {
            if (isClosed) {
                return new StoredLedger.Outcome(PermitGrant.rejected("the holder has left"), 0);
            }
        }
        return ledger.exchange(connection, exchange);
    }

    private void onOutcome(PermitHolder from, StoredLedger.Exchange exchange, StoredLedger.Outcome outcome) {
        isExchanging = false;
        hasFailed = !outcome.grant().isAccepted();
        if (!hasFailed) {
            retired.removeAll(exchange.retired());
        }
        if (from.onGrant(exchange.report(), outcome.grant(), context.time().nowMs()) && !hasFailed) {
            validUntilMs = outcome.validUntilMs();
        }
        schedule();
    }

    /** Stops borrowing for good. */
    void close() {
        isClosed = true;
        follow(null, 0);
    }

    /** Call after {@link #close}, once the partitions are released. Takes the lock. */
    void leave(Connection connection) throws SQLException {
        Set<String> names;
        synchronized (topic) {
            names = Set.copyOf(retired);
        }
        if (!names.isEmpty()) {
            ledger.retire(connection, topic.group().id(), names);
        }
    }
}

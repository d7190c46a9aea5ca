package io.ternmq.protocol.access;

import io.ternmq.admin.Quota;
import io.ternmq.admin.Role;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the users' quotas on one node, for all protocols. The limits are rows of the metadata shard's state table.
 * What a user does on other nodes arrives through {@link #takeReports} and {@link #onResponse}; without that exchange,
 * each node enforces the whole quota by itself. All use is counted under the name of the quota's
 * {@linkplain #holderOf holder}, so a team is like one user. Thread-safe.
 */
public final class Quotas {
    /** By the user's name, or {@link Quota#DEFAULT_USER}. */
    public static final StateType<Quota> ROWS = StateType.of(StateKind.QUOTA, Quota.class);

    private static final StateKey<Quota> DEFAULT = ROWS.key(Quota.DEFAULT_USER);

    /** Longer than a Kafka fetch, which holds its user's quota. */
    private static final long IDLE_MS_MAX = 120_000;

    private final Supplier<StateTable> state;
    private final EpochClock clock;
    private final Limits limits;
    private final Map<String, UserQuota> active = new ConcurrentHashMap<>();

    /** Counts the connections of all users, because a quota may be set while they are open. */
    private final Map<String, Connections> connectionsByIdentity = new ConcurrentHashMap<>();

    /** The sums by holder. */
    private final Map<String, Integer> connections = new ConcurrentHashMap<>();

    private volatile Map<String, UsageElsewhere> elsewhere = Map.of();
    private volatile @Nullable Meter meter;

    /**
     * What a user has done on one node since that node's last report.
     *
     * @param connections those that are open now
     * @param storedByTopic empty unless the user has a quota on stored bytes
     * @param waitingByTopic by how much the bytes of its delayed and half messages have changed
     */
    public record UsageReport(
            long bytesIn,
            long bytesOut,
            int connections,
            Map<String, Long> storedByTopic,
            Map<String, Long> waitingByTopic) {}

    /**
     * What a user has done on the other nodes since this node's last report.
     *
     * @param connections those that are open now
     * @param storedBytes the total, which includes what this node has reported
     * @param sentBackBytes the part of it in retry and dead-letter topics; 0 from a node of version 0.5
     */
    public record UsageElsewhere(long bytesIn, long bytesOut, int connections, long storedBytes, long sentBackBytes) {
        static final UsageElsewhere NONE = new UsageElsewhere(0, 0, 0, 0, 0);
    }

    private record Connections(Principal user, String holder, int count) {}

    /** Knows the use of all nodes together. It works only on the metadata shard's leader. */
    public interface Meter {
        /** Returns a user's rates, connections and stored bytes. */
        Quota used(String user);
    }

    /** @param state supplies the committed state of the metadata shard */
    public Quotas(Supplier<StateTable> state, EpochClock clock, Limits limits) {
        this.state = state;
        this.clock = clock;
        this.limits = limits;
    }

    /** Call while a server starts. An engine without a meter has no quotas. */
    public void setMeter(Meter newMeter) {
        meter = newMeter;
    }

    public @Nullable Meter meter() {
        return meter;
    }

    /**
     * Returns the limits that apply to a user, with null for those that it does not have. An administrator has neither
     * the default quota nor a limit on connections, so that it can always change a quota.
     */
    public static Quota limitsOf(Quota own, Quota defaults, Role role) {
        Quota merged = role == Role.ADMIN ? own : own.orElse(defaults);
        return Quota.of(
                kind -> Objects.equals(merged.get(kind), 0L) || (role == Role.ADMIN && kind == Quota.Kind.CONNECTIONS)
                        ? null
                        : merged.get(kind));
    }

    /** Returns whether any quota is set. */
    public boolean exist() {
        return meter != null && state.get().count(ROWS) > 0;
    }

    /** Returns the name of the user or team whose quota applies to the user. That is the user itself by default. */
    public String holderOf(Principal user) {
        List<StateKey<Quota>> holders = user.quotaHolders();
        for (int i = 0; i < holders.size(); i++) {
            if (state.get().contains(holders.get(i))) {
                return holders.get(i).name(0);
            }
        }
        return user.name();
    }

    /** Returns the user's quota; null if none is set for it or by default. Without quotas, this is one lookup. */
    public @Nullable UserQuota of(Principal user) {
        if (user.name().isEmpty() || !exist()) {
            return null;
        }
        String name = holderOf(user);
        UserQuota quota = active.get(name);
        StateKey<Quota> key = quota == null ? ROWS.key(name) : quota.key();
        StateTable table = state.get();
        StateValue own = table.value(key.id());
        StateValue defaults = table.value(DEFAULT.id());
        if (quota == null) {
            if (own == null && defaults == null) {
                return null;
            }
            quota = active.computeIfAbsent(
                    name,
                    absent -> new UserQuota(key, clock, limits, elsewhere.getOrDefault(name, UsageElsewhere.NONE)));
        }
        quota.update(own, defaults, user.role() == Role.ADMIN ? Role.ADMIN : Role.APPLICATION);
        return quota;
    }

    /**
     * Counts a committed change of the messages that wait for a delay or a transaction.
     *
     * @param addedBytes negative for a message that has stopped waiting
     * @param deliveredBytes of a message that counts as part of its topic from now on
     */
    public void onWaiting(Payer payer, long addedBytes, long deliveredBytes) {
        active.computeIfAbsent(
                        payer.holder(),
                        name -> new UserQuota(
                                ROWS.key(name), clock, limits, elsewhere.getOrDefault(name, UsageElsewhere.NONE)))
                .onWaiting(payer.topic(), addedBytes, deliveredBytes);
    }

    /** Returns whether the user's connections are limited. */
    public boolean limitsConnections(Principal user) {
        UserQuota quota = of(user);
        return quota != null && quota.connectionsMax() != UserQuota.UNLIMITED;
    }

    /** @param replacesAnother whether one of the user's connections is about to be closed for this one */
    void addConnection(Principal user, boolean replacesAnother) {
        UserQuota quota = of(user);
        String holder = Objects.requireNonNull(
                        connectionsByIdentity.compute(user.identity(), (identity, before) -> recount(user, before, 1)))
                .holder;
        UsageElsewhere others = elsewhere.get(holder);
        long count = connections.getOrDefault(holder, 0) + (others == null ? 0L : others.connections());
        if (quota != null && !replacesAnother && count > quota.connectionsMax()) {
            removeConnection(user.identity());
            throw quota.reject(
                    LimitKind.USER_CONNECTIONS, ErrorCode.BUSY, "connections", count, quota.connectionsMax());
        }
    }

    void removeConnection(String identity) {
        connectionsByIdentity.computeIfPresent(identity, (_, before) -> recount(before.user, before, -1));
    }

    /** Also moves the user's connections to the quota that applies now. Returns null once it has none. */
    private @Nullable Connections recount(Principal user, @Nullable Connections before, int added) {
        int count = added + (before == null ? 0 : before.count);
        String holder = before != null && added < 0 ? before.holder : holderOf(user);
        if (before == null || before.holder.equals(holder)) {
            addToSum(holder, added);
        } else {
            addToSum(before.holder, -before.count);
            addToSum(holder, count);
        }
        return count == 0 ? null : new Connections(user, holder, count);
    }

    private void addToSum(String holder, int added) {
        connections.merge(holder, added, (sum, more) -> sum + more == 0 ? null : sum + more);
    }

    /** Returns, by name, what the users with a quota have done since the last call. Call from one thread. */
    public Map<String, UsageReport> takeReports() {
        Map<String, UsageReport> reports = new HashMap<>();
        StateTable table = state.get();
        boolean hasDefault = table.contains(DEFAULT);
        connectionsByIdentity.forEach((identity, open) -> {
            if (!open.holder.equals(holderOf(open.user))) {
                connectionsByIdentity.computeIfPresent(identity, (_, before) -> recount(before.user, before, 0));
            }
        });
        connections.forEach((name, count) -> {
            if (hasDefault || table.contains(ROWS.key(name))) {
                reports.put(name, new UsageReport(0, 0, count, Map.of(), Map.of()));
            }
        });
        active.forEach((name, quota) -> {
            quota.reportDebt(table.value(quota.key().id()), table.value(DEFAULT.id()));
            UsageReport report = quota.takeReport(connections.getOrDefault(name, 0));
            if (report != null) {
                reports.put(name, report);
            } else if (quota.idleMs() > IDLE_MS_MAX) {
                active.remove(name);
            }
        });
        return reports;
    }

    /** Call with the response to {@link #takeReports}. A user who is missing uses nothing elsewhere. */
    public void onResponse(Map<String, UsageElsewhere> byUser) {
        elsewhere = byUser;
        active.forEach((name, quota) -> quota.onResponse(byUser.getOrDefault(name, UsageElsewhere.NONE)));
    }

    /** Call if the reports got no response. Their stored bytes are reported again, because they do not expire. */
    public void onFailure(Map<String, UsageReport> lost) {
        lost.forEach((name, report) -> {
            UserQuota quota = active.get(name);
            if (quota != null) {
                quota.reportAgain(report);
            }
        });
    }

    /** Call while there are no quotas, to free what earlier ones have left. */
    public void clear() {
        active.clear();
        elsewhere = Map.of();
    }

    /** Returns the time until the user is within its rate for sending again; 0 if it is now. */
    public long sendWaitMs(Principal user) {
        UserQuota quota = of(user);
        return quota == null ? 0 : quota.sendWaitMs();
    }

    /** Returns the time until the user is within its rate for consuming again; 0 if it is now. */
    public long deliveryWaitMs(Principal user) {
        UserQuota quota = of(user);
        return quota == null ? 0 : quota.deliveryWaitMs();
    }
}

package io.ternmq.web.database;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.jdbc.consume.DetachedLeases;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The consumer group memberships that this server holds on behalf of HTTP consumers. The server joins a group on the
 * first receive, and leaves soon after the last one so that its partitions go to members that still consume.
 * Thread-safe.
 */
final class HttpMembers implements AutoCloseable {

    /** The maximum number of (group, topic) pairs that this server consumes at once. */
    private static final int COUNT_MAX = LimitKind.DATABASE_HTTP_GROUPS.max();

    private static final long IDLE_MS_MAX = 10_000;

    /** The memory of a membership without its messages. */
    private static final long MEMBER_BYTES = 16 * 1024;

    private final JdbcEngine engine;
    private final MemoryAccount memory;
    private final EpochClock clock;
    private final Map<Key, Membership> joined = new HashMap<>();

    /** @param groupId distinguishes the group from a deleted one of the same name */
    record Key(String group, String topic, Filter filter, int groupId) {}

    /** Its mutable fields are guarded by the enclosing object. */
    private static final class Membership {
        final CompletableFuture<GroupMember> member = new CompletableFuture<>();
        final Charge charge;
        int receives;
        long usedMs;
        boolean isSyncing;

        Membership(Charge charge) {
            this.charge = charge;
        }
    }

    HttpMembers(JdbcEngine engine, MemoryAccount memory, EpochClock clock) {
        this.engine = engine;

        this.memory = memory;
        this.clock = clock;
        memory.limits().get(LimitKind.DATABASE_HTTP_GROUPS).measure(() -> new Limit.Use(joined.size(), COUNT_MAX));
    }

    /** Runs a receive as a member of the group. */
    <T> CompletableFuture<T> with(Key key, Function<GroupMember, CompletableFuture<T>> receive) {
        Membership membership = enter(key);
        return membership.member.thenCompose(receive).whenComplete((result, failure) -> exit(key, membership));
    }

    /** Throws {@link RejectedException} if this server cannot join another group now. */
    synchronized void requireCapacity() {
        if (joined.size() >= COUNT_MAX) {
            memory.limits().hit(LimitKind.DATABASE_HTTP_GROUPS, "");
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "groups and topics being consumed: " + joined.size()
                            + ", which is the limit; try again when some are idle");
        }
        if (!memory.hasCapacity(MemoryUse.DELIVERIES, MEMBER_BYTES)) {
            throw RejectedException.overBudget(memory, MemoryUse.DELIVERIES);
        }
    }

    private synchronized Membership enter(Key key) {
        Membership membership = joined.get(key);
        if (membership == null) {
            membership = join(key);
        }
        membership.receives++;
        return membership;
    }

    private Membership join(Key key) {
        // A group's members must use the same filter, so an idle membership with another filter is closed.
        Map.copyOf(joined).forEach((other, membership) -> {
            if (other.group.equals(key.group) && other.topic.equals(key.topic) && membership.receives == 0) {
                leave(other, membership);
            }
        });
        requireCapacity();
        Membership membership = new Membership(memory.newCharge(MemoryUse.DELIVERIES));
        if (!membership.charge.tryAdd(MEMBER_BYTES)) {
            throw RejectedException.overBudget(memory, MemoryUse.DELIVERIES);
        }
        joined.put(key, membership);
        var options = new MemberOptions(
                key.group,
                MemberOptions.Mode.LEASED,
                Map.of(key.topic, key.filter),
                Ordering.KEYS,
                Optional.empty(),
                StartAt.EARLIEST);
        var _ = engine.join(options, () -> {}).whenComplete((member, failure) -> {
            boolean unusedDone = failure == null
                    ? membership.member.complete(member)
                    : membership.member.completeExceptionally(failure);
        });
        return membership;
    }

    private synchronized void exit(Key key, Membership membership) {
        membership.receives--;
        membership.usedMs = clock.time();
        if (membership.member.isCompletedExceptionally()) {
            leave(key, membership);
        }
    }

    /**
     * Applies the acknowledgements made on other servers, charges prefetched messages to the memory budget, and leaves
     * groups that are idle. Does not block.
     */
    synchronized void maintain() {
        Map.copyOf(joined).forEach((key, membership) -> {
            if (!membership.isSyncing && membership.member.isDone()) {
                membership.isSyncing = true;
                var _ = engine.detachedLeases()
                        .sync(key.group, key.topic)
                        .whenComplete((held, failure) -> synced(key, membership, held));
            }
        });
        if (joined.size() > 1 && !memory.hasCapacity(MemoryUse.DELIVERIES, MEMBER_BYTES)) {
            var largest = Collections.max(
                    joined.entrySet(),
                    Comparator.comparingLong(each -> each.getValue().charge.bytes()));
            leave(largest.getKey(), largest.getValue());
        }
    }

    /** @param held the state of the leased messages; null if the database is unreachable */
    private synchronized void synced(Key key, Membership membership, DetachedLeases.@Nullable Held held) {
        membership.isSyncing = false;
        if (held == null || joined.get(key) != membership || membership.member.isCompletedExceptionally()) {
            return;
        }
        membership.charge.resize(MEMBER_BYTES + held.bytes());
        // The last member stays while leases are unacknowledged, because only a member advances the group's offsets.
        boolean isNeeded =
                held.hasOpenLeases() && membership.member.join().members().size() == 1;
        if (membership.receives == 0 && clock.time() - membership.usedMs >= IDLE_MS_MAX && !isNeeded) {
            leave(key, membership);
        }
    }

    private void leave(Key key, Membership membership) {
        if (joined.remove(key, membership)) {
            membership.charge.resize(0);
            var _ = membership.member.thenAccept(GroupMember::close);
        }
    }

    @Override
    public synchronized void close() {
        Map.copyOf(joined).forEach(this::leave);
    }
}

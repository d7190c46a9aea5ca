package io.ternmq.jdbc.consume;

import io.ternmq.UnavailableException;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.jdbc.consume.AdaptivePoll.Outcome;
import io.ternmq.jdbc.consume.OfferRows.Offer;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leases the messages that are offered to a lane, on behalf of one local member. Each operation runs SQL.
 * Thread-safe.
 */
final class LaneLeases implements MemberReceives, MemberLeases {

    /** The lease id of a released offer whose last attempt expired. No delivery has this id. */
    private static final long EXPIRED_LEASE = -1;

    private final GroupTopic topic;
    private final String lane;
    private final GroupTopic.Context context;
    private final Runnable onSettled;
    private final Consumer<LaneLeases> onClosed;
    private final AdaptivePoll poll;
    private final Queue<Pending> pending = new ConcurrentLinkedQueue<>();

    /**
     * The receipt handle of a message that a member of a lane has leased.
     *
     * @param lease the id of this delivery
     */
    record LaneLease(LaneLeases from, Offer offer, long lease) {}

    /**
     * @param looked completes once the database has been queried for messages. Even a receive with a zero timeout waits
     *     for this query
     */
    private record Pending(
            GroupMember.LeaseRequest request,
            Predicate<MessageRow> wanted,
            Ordering ordering,
            CompletableFuture<Boolean> looked,
            CompletableFuture<List<LeasedMessage>> result) {}

    LaneLeases(
            GroupTopic topic,
            String lane,
            GroupTopic.Context context,
            Runnable onSettled,
            Consumer<LaneLeases> onClosed) {
        this.topic = topic;
        this.lane = lane;
        this.context = context;
        this.onSettled = onSettled;
        this.onClosed = onClosed;
        this.poll = new AdaptivePoll(
                context.reading(),
                context.time(),
                context.tail().pauseMax(),
                "receiving in lane '" + lane + "'",
                this::serve);
    }

    GroupTopic topic() {
        return topic;
    }

    void wake() {
        if (!pending.isEmpty()) {
            poll.wake();
        }
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> receive(
            GroupMember.LeaseRequest request, Predicate<MessageRow> wanted, Ordering ordering) {
        Pending receive = new Pending(request, wanted, ordering, new CompletableFuture<>(), new CompletableFuture<>());
        pending.add(receive);
        poll.wake();
        context.time().later(request.waitAtMost(), () -> {
            CompletableFuture<Boolean> unused = receive.looked().thenApply(any -> end(receive));
            if (!unused.isDone()) {
                context.time()
                        .later(ConsumeTime.RETRY_DELAY, () -> receive.looked().complete(false));
            }
        });
        return receive.result();
    }

    private boolean end(Pending receive) {
        pending.remove(receive);
        return receive.result().complete(List.of());
    }

    private Outcome serve(Connection connection) throws SQLException {
        pending.removeIf(each -> each.result().isDone());
        JdbcTopic known = context.topics().cached(topic.topic());
        boolean hasOffers = known != null
                && !context.topics()
                        .current(topic.group())
                        .isPaused(context.time().nowMs());
        Outcome outcome = pending.isEmpty() ? Outcome.FINISHED : Outcome.WAITING;
        for (Pending each : List.copyOf(pending)) {
            hasOffers = hasOffers && known != null && serve(connection, known, each);
            outcome = hasOffers ? Outcome.PROGRESS : outcome;
            each.looked().complete(true);
        }
        return outcome;
    }

    /** Returns whether any message was offered to the lane. */
    private boolean serve(Connection connection, JdbcTopic known, Pending receive) throws SQLException {
        int group = topic.group().id();
        Duration invisible = receive.request().invisible();
        // each ordering group offers only one message at a time
        int countMax = receive.ordering() == Ordering.ALL && receive.request().perKeyMax() == 0
                ? 1
                : receive.request().countMax();
        List<Offer> visible = context.offers().visible(connection, group, known, lane, countMax);
        if (visible.isEmpty()) {
            return false;
        }
        List<Offer> expired = context.offers().expired(connection, group, visible);
        int attemptsMax = context.topics().current(topic.group()).attempts();
        long lease = OfferRows.newLease();
        Instant until = context.time().instant().plus(invisible);
        List<LeasedMessage> messages = new ArrayList<>();
        for (Offer offer : context.offers().lease(connection, group, visible, lease, invisible.toMillis())) {
            JdbcPartition part = partOf(known, offer);
            MessageRow row = context.log().one(connection, part, offer.pos());
            if (row == null) { // the partition may have rolled over to a log table that this process does not know yet
                context.topics().refresh(connection, known.name());
                row = context.log()
                        .one(
                                connection,
                                partOf(
                                        Objects.requireNonNullElse(
                                                context.topics().cached(known.name()), known),
                                        offer),
                                offer.pos());
            }
            if (row != null && receive.wanted().test(row)) {
                boolean hasExpired =
                        expired.stream().anyMatch(each -> each.part() == offer.part() && each.pos() == offer.pos());
                messages.add(new LeasedMessage(
                        row.message(part, offer.attempt(), group),
                        until,
                        new LaneLease(this, offer, lease),
                        LeaseExpiry.of(hasExpired, offer.attempt(), attemptsMax)));
            } else {
                context.offers().settle(connection, group, changed(offer, 0, LateAcks.ACKED), lease, 0);
            }
        }
        // release the messages if the receive has timed out or was cancelled
        if (!messages.isEmpty() && !receive.result().complete(messages)) {
            for (LeasedMessage each : messages) { // here, because a session that is closing accepts no more work
                context.offers().settle(connection, group, released(each), lease, leaseAfterRelease(each));
            }
        }
        return true;
    }

    private static JdbcPartition partOf(JdbcTopic known, Offer offer) {
        return known.parts().stream()
                .filter(each -> each.id() == offer.part())
                .findFirst()
                .orElseThrow(() -> new UnavailableException("topic: '" + known.name() + "' was deleted"));
    }

    private static Offer changed(Offer offer, int attemptsAdded, long untilMs) {
        return new Offer(offer.part(), offer.pos(), offer.lane(), offer.attempt() + attemptsAdded, untilMs);
    }

    private static LaneLease handle(LeasedMessage lease) {
        return (LaneLease) lease.handle();
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return settle(lease, changed(handle(lease).offer(), 0, LateAcks.ACKED), 0)
                .thenRun(this::onAcked);
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, Supplier<CompletableFuture<DeadLetterCopy>> copier) {
        Offer offer = handle(lease).offer();
        return settle(lease, offer, handle(lease).lease())
                .thenCompose(_ -> copier.get())
                .thenCompose(copy -> settle(lease, changed(offer, 0, LateAcks.ACKED), 0, copy))
                .thenRun(this::onAcked);
    }

    /** The next message of the ordering group may be offered now. */
    private void onAcked() {
        onSettled.run();
        wake();
    }

    @Override
    public CompletableFuture<Void> release(LeasedMessage lease) {
        return settle(lease, released(lease), leaseAfterRelease(lease)).thenRun(poll::wake);
    }

    private Offer released(LeasedMessage lease) {
        return changed(handle(lease).offer(), -1, context.time().nowMs());
    }

    private static long leaseAfterRelease(LeasedMessage lease) {
        return lease.expiry() == LeaseExpiry.NONE ? 0 : EXPIRED_LEASE;
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay) {
        return settle(lease, changed(handle(lease).offer(), 0, context.time().nowMs() + delay.toMillis()), 0)
                .thenRun(poll::wake);
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        LaneLease old = handle(lease);
        Offer offer = changed(old.offer(), 0, context.time().nowMs() + invisible.toMillis());
        LeasedMessage kept = new LeasedMessage(
                lease.message(),
                context.time().instant().plus(invisible),
                new LaneLease(this, offer, old.lease()),
                lease.expiry());
        return settle(lease, offer, old.lease()).thenApply(done -> kept);
    }

    private CompletableFuture<Void> settle(LeasedMessage lease, Offer offer, long nextLease) {
        return settle(lease, offer, nextLease, null);
    }

    private CompletableFuture<Void> settle(
            LeasedMessage lease, Offer offer, long nextLease, @Nullable DeadLetterCopy copy) {
        return context.reading()
                .submitChange("acknowledging a message of '" + topic.topic() + "'", connection -> {
                    if (copy != null) {
                        copy.requireNotLost(connection, context.log());
                    }
                    return context.offers()
                            .settle(
                                    connection,
                                    topic.group().id(),
                                    offer,
                                    handle(lease).lease(),
                                    nextLease);
                })
                .thenAccept(isCurrent -> {
                    if (!isCurrent) {
                        throw MemberLeases.leaseLost(lease);
                    }
                });
    }

    /** Completes all pending receives with no messages. */
    @Override
    public void close() {
        pending.forEach(this::end);
        onClosed.accept(this);
    }
}

package io.ternmq.jdbc.consume;

import io.ternmq.ClosedException;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A local member of a consumer group. Thread-safe. */
final class JdbcMember implements GroupMember {

    private static final Logger LOG = LoggerFactory.getLogger(JdbcMember.class);

    /** How long beyond its wait a receive keeps looking for a message behind expired ones. */
    private static final Duration OVERTIME_MAX = Duration.ofSeconds(1);

    private final String name;
    private final Group group;
    private final MemberOptions options;
    private final PartitionAssignor assignor;
    private final FailureRouter failed;
    private final Map<String, GroupTopic> topics;
    private final Map<String, MemberReceives> receives = new HashMap<>();
    private final Map<String, Predicate<MessageRow>> wanted;
    private final InstantSource clock;
    private volatile boolean closed;

    /** @param topics the subscribed topics by name; empty for a member that reads by offset */
    JdbcMember(
            String name,
            Group group,
            MemberOptions options,
            PartitionAssignor assignor,
            FailureRouter failed,
            Map<String, GroupTopic> topics,
            Map<String, Predicate<MessageRow>> wanted,
            InstantSource clock) {
        this.clock = clock;
        this.name = name;
        this.group = group;
        this.options = options;
        this.assignor = assignor;
        this.failed = failed;
        this.topics = new HashMap<>(topics);
        this.wanted = Map.copyOf(wanted);
        topics.forEach((topic, each) -> receives.put(
                topic,
                options.lane()
                        .<MemberReceives>map(each.lanes()::join)
                        .orElseGet(() -> each.lanes()
                                .joinRegular(FilterText.of(
                                        Objects.requireNonNull(options.topics().get(topic)))))));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Map<String, Map<String, Filter>> subscriptions() {
        return assignor.subscriptionsOf(options.group());
    }

    @Override
    public CompletableFuture<Void> refreshMembers() {
        return assignor.refreshMembers();
    }

    @Override
    public List<String> members() {
        return assignor.membersOf(options.group());
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request) {
        if (closed) {
            return CompletableFuture.failedFuture(
                    new ClosedException("the member of '" + options.group() + "' has left"));
        }
        MemberReceives topic = receives.get(request.topic());
        Predicate<MessageRow> filter = wanted.get(request.topic());
        if (topic == null || filter == null) {
            return CompletableFuture.failedFuture(new InvalidRequestException(
                    "topic: '" + request.topic() + "' (expected: one of " + topics.keySet() + ")"));
        }
        CompletableFuture<List<LeasedMessage>> result = new CompletableFuture<>();
        new Receive(topic, filter, result).start(request);
        return result;
    }

    /** One call of {@link #receive}. It starts again if all messages that it has leased become dead letters. */
    private final class Receive {
        private final MemberReceives topic;
        private final Predicate<MessageRow> filter;
        private final CompletableFuture<List<LeasedMessage>> result;
        private volatile CompletableFuture<List<LeasedMessage>> pending = new CompletableFuture<>();

        private Duration overtime = Duration.ZERO;

        Receive(MemberReceives topic, Predicate<MessageRow> filter, CompletableFuture<List<LeasedMessage>> result) {
            this.topic = topic;
            this.filter = filter;
            this.result = result;
            var unusedCancellation = result.whenComplete((messages, failure) -> pending.complete(List.of()));
        }

        void start(LeaseRequest request) {
            Instant deadline = clock.instant().plus(request.waitAtMost());
            CompletableFuture<List<LeasedMessage>> received =
                    Futures.of(() -> topic.receive(request, filter, ordering()));
            pending = received;
            var _ = received.thenCompose(all -> withoutExpired(all, request.topic()))
                    .thenCompose(live -> afterExpiries(live, request.attemptsMax()))
                    .whenComplete((messages, failure) -> {
                        if (failure != null) {
                            result.completeExceptionally(Awaiting.cause(failure));
                        } else if (messages.isEmpty() && !received.join().isEmpty()) {
                            startAgain(request, Duration.between(clock.instant(), deadline));
                        } else if (!result.complete(messages)) {
                            messages.forEach(each -> {
                                var unusedRelease = release(each);
                            });
                        }
                    });
            if (result.isDone()) {
                received.complete(List.of());
            }
        }

        private void startAgain(LeaseRequest request, Duration waitLeft) {
            overtime = waitLeft.isNegative() ? overtime.minus(waitLeft) : overtime;
            if (closed || result.isDone() || overtime.compareTo(OVERTIME_MAX) > 0) {
                result.complete(List.of());
            } else {
                start(request.waiting(waitLeft.isNegative() ? Duration.ZERO : waitLeft));
            }
        }
    }

    /**
     * Dead-letters the messages that are past their expiry time, and returns the others. If that fails, it is tried again
     * when their leases have ended.
     */
    private CompletableFuture<List<LeasedMessage>> withoutExpired(List<LeasedMessage> received, String topic) {
        List<LeasedMessage> live = new ArrayList<>(received.size());
        List<CompletableFuture<Void>> moves = new ArrayList<>(0);
        for (LeasedMessage each : received) {
            if (each.message().hasExpired(topic, clock)) {
                leasesOf(each).refund(each);
                StoredMessage undelivered =
                        each.message().withAttempt(Math.max(1, each.message().attempt() - 1));
                moves.add(deadLetter(
                        new LeasedMessage(undelivered, each.deadline(), each.handle()), MessageExpiry.FAILURE));
            } else {
                live.add(each);
            }
        }
        return Futures.all(moves.stream()).handle((moved, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to dead-letter expired messages of group '{}': {}", group.name(), failure.toString());
            }
            return live;
        });
    }

    /**
     * Dead-letters the messages whose last attempt expired. If others follow an expired lease, stores their attempt
     * count before they are handled, because they may kill this process before its next checkpoint.
     */
    private CompletableFuture<List<LeasedMessage>> afterExpiries(List<LeasedMessage> received, int attemptsMax) {
        if (received.stream().allMatch(each -> each.expiry() == LeaseExpiry.NONE)) {
            return CompletableFuture.completedFuture(received);
        }
        List<LeasedMessage> remaining = new ArrayList<>();
        List<CompletableFuture<Void>> moves = new ArrayList<>();
        for (LeasedMessage each : received) {
            StoredMessage expired = each.message().withAttempt(each.message().attempt() - 1);
            if (each.expiry() != LeaseExpiry.NONE && failed.isExhausted(expired, group, attemptsMax)) {
                moves.add(deadLetter(new LeasedMessage(expired, each.deadline(), each.handle()), LeaseExpiry.FAILURE));
            } else {
                remaining.add(each);
            }
        }
        return Futures.all(moves.stream()).thenCompose(moved -> quiesce()).handle((stored, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to record the expired leases of group '{}': {}", group.name(), failure.toString());
            }
            return remaining;
        });
    }

    @Override
    public CompletableFuture<Void> quiesce() {
        return assignor.checkpointAll().thenAccept(stored -> {});
    }

    private Ordering ordering() {
        return failed.current(group).ordering(options.ordering());
    }

    private static int partitionIdOf(LeasedMessage lease) {
        return lease.handle() instanceof LaneLeases.LaneLease ofLane
                ? ofLane.offer().part()
                : ((JdbcLeaseHandle) lease.handle()).cursor().part();
    }

    private MemberLeases leasesOf(LeasedMessage lease) {
        return lease.handle() instanceof LaneLeases.LaneLease ofLane
                ? ofLane.from()
                : ((JdbcLeaseHandle) lease.handle()).from().leases();
    }

    @Override
    public void setPaused(boolean isPaused) {
        assignor.setPaused(name, isPaused);
    }

    @Override
    public DeliveryMode deliveryMode(String topic) {
        return DeliveryMode.of(ordering(), failed.current(group).attributes());
    }

    @Override
    public boolean ordersByKey() {
        return true;
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return leasesOf(lease).ack(lease);
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        return leasesOf(lease).extend(lease, invisible);
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason) {
        if (failed.isExhausted(lease.message(), group, attemptsMax)) {
            return deadLetter(lease, reason);
        }
        if (ordering().covers(lease.message().orderingKey())) {
            failed.recordOrderedFailure(
                    group, partitionIdOf(lease), lease.message().offset(), reason);
        }
        return leasesOf(lease).retry(lease, delay);
    }

    @Override
    public CompletableFuture<Void> release(LeasedMessage lease) {
        return leasesOf(lease).release(lease);
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        return leasesOf(lease).deadLetter(lease, () -> failed.deadLetter(lease.message(), group, reason));
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason) {
        return delay.isNegative() || failed.isExhausted(message, group, attemptsMax)
                ? failed.deadLetter(message, group, reason).thenAccept(copy -> {})
                : failed.sendBack(message, group, delay, reason);
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            receives.values().forEach(MemberReceives::close);
            assignor.leave(name, topics);
        }
    }
}

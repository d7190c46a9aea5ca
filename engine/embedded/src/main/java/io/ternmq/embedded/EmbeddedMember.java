package io.ternmq.embedded;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.LeaseLostException;
import io.ternmq.UnsupportedException;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.embedded.message.EmbeddedMessageDecoder;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.StoredMessage;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.Settlement;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A consumer group member in this process. Thread-safe. */
final class EmbeddedMember implements GroupMember {

    private final String name;
    private final MemberOptions options;
    private final Dependencies dependencies;
    private final EmbeddedClient client;

    private final Map<String, TopicSubscription> subscriptions = new HashMap<>();
    private volatile boolean closed;
    private volatile DeliveryMode deliveryMode = DeliveryMode.PLAIN;

    record Dependencies(
            EmbeddedShardAccess access,
            EmbeddedClient client,
            EmbeddedGroupMembers members,
            EmbeddedMessageDecoder decoder) {}

    /** @throws InvalidRequestException if a filter is invalid */
    EmbeddedMember(String name, MemberOptions options, Dependencies dependencies) {
        this.name = name;
        this.options = options;
        this.dependencies = dependencies;
        this.client = dependencies.client();

        options.topics().forEach((topic, filter) -> subscriptions.put(topic, Filters.subscription(topic, filter)));
    }

    MemberOptions options() {
        return options;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> members() {
        return dependencies.members().of(options.group());
    }

    @Override
    public CompletableFuture<List<LeasedMessage>> receive(LeaseRequest request) {
        return AsyncCalls.of(() -> {
            if (closed) {
                throw new ClosedException("the member of '" + options.group() + "' has left");
            }
            PendingReceive pending = new PendingReceive(request.invisible());
            dependencies.access().limit(pending.result(), List.of(), request.waitAtMost());
            Receive receive = Receive.of(Profile.EMBEDDED, options.group(), subscriptionTo(request.topic()))
                    .count(request.countMax())
                    .leaseMs(request.invisible().toMillis())
                    .waitMs(request.waitAtMost().toMillis())
                    .ordering(options.ordering())
                    .perKeyMax(request.perKeyMax())
                    .lane(options.lane().orElse(""), name);
            client.messaging().receive(client, client.shard(), receive, pending);
            return pending.result();
        });
    }

    private final class PendingReceive
            extends FutureResponseBuilder<LeasedMessageSink, ReceiveOutcome, LeasedMessage, List<LeasedMessage>>
            implements ReceiveCollector {

        private final Duration invisible;
        private long popTimeMs;

        PendingReceive(Duration invisible) {

            this.invisible = invisible;
        }

        @Override
        public void setPopTime(long newPopTimeMs) {
            popTimeMs = newPopTimeMs;
        }

        @Override
        public LeasedMessageSink begin(int bytesExpected, boolean isQuick) {
            discard();
            Instant deadline = Instant.ofEpochMilli(popTimeMs).plus(invisible);
            return (record, lease) -> {
                LeaseHandle handle =
                        LeaseHandle.of(options.group(), lease.topic(), lease.queueId(), popTimeMs, lease.offset());
                StoredMessage message = dependencies.decoder().of(record, lease.reconsumeTimes() + 1);
                messages().add(new LeasedMessage(message, deadline, handle, lease.expiry()));
                return LeasedMessageSink.Result.TAKEN;
            };
        }

        @Override
        public long bytes() {
            return messages().stream()
                    .mapToLong(each -> each.message().contentBytes())
                    .sum();
        }

        @Override
        public void onSuccess(ReceiveOutcome end) {
            if (end.kind() == ReceiveOutcome.Kind.FOUND) {
                setDeliveryMode(end.mode());
            }
            if (end.kind() == ReceiveOutcome.Kind.TOO_MANY_WAIT) {
                result().completeExceptionally(
                                new BusyException("too many consumers or lanes are waiting for messages; retry later"));
            } else if (!result().complete(messages())) {
                messages().forEach(EmbeddedMember.this::putBackQuietly);
            }
        }
    }

    private synchronized void setDeliveryMode(DeliveryMode mode) {
        deliveryMode = mode.with(Ordering.stronger(mode.ordering(), deliveryMode.ordering()));
    }

    private void putBackQuietly(LeasedMessage message) {
        var _ = release(message); // if this fails, the message is redelivered when its lease expires
    }

    @Override
    public DeliveryMode deliveryMode(String topic) {
        return deliveryMode;
    }

    @Override
    public boolean ordersByKey() {
        return true;
    }

    @Override
    public CompletableFuture<Void> ack(LeasedMessage lease) {
        return finish(lease, Settlement.ACKNOWLEDGED);
    }

    @Override
    public CompletableFuture<LeasedMessage> extend(LeasedMessage lease, Duration invisible) {
        return settle(lease, new Settlement.Extended(invisible.toMillis())).thenApply(changed -> {
            return new LeasedMessage(
                    lease.message(),
                    Instant.ofEpochMilli(client.shard().timeMs()).plus(invisible),
                    handle(lease).withPopTime(changed.popTimeMs()));
        });
    }

    @Override
    public CompletableFuture<Void> retry(LeasedMessage lease, Duration delay, int attemptsMax, String reason) {
        return finish(
                lease,
                new Settlement.Retried(
                        Math.max(1, delay.toMillis()),
                        Math.max(0, attemptsMax - 1),
                        lease.message().attempt(),
                        reason));
    }

    @Override
    public CompletableFuture<Void> release(LeasedMessage lease) {
        return finish(lease, new Settlement.Released(0));
    }

    @Override
    public CompletableFuture<Void> deadLetter(LeasedMessage lease, String reason) {
        // The shard responds before it copies the message. On the other engines, the caller finds the dead letter at
        // once.
        return finish(lease, new Settlement.DeadLettered(reason))
                .thenCompose(done -> dependencies.access().nextIteration());
    }

    @Override
    public CompletableFuture<Void> sendBack(StoredMessage message, Duration delay, int attemptsMax, String reason) {
        return CompletableFuture.failedFuture(new UnsupportedException(
                "partition assignment in an embedded queue (expected: leased messages, which need no "
                        + "allocation)"));
    }

    @Override
    public void close() {
        closed = true;
        dependencies.members().remove(options.group(), this);
        if (options.lane().isPresent()) {
            dependencies.access().leaveLanes(options.group(), name);
        }
    }

    private CompletableFuture<Void> finish(LeasedMessage lease, Settlement settlement) {
        return settle(lease, settlement).thenAccept(done -> {});
    }

    private CompletableFuture<ChangedLease> settle(LeasedMessage lease, Settlement settlement) {
        CompletableFuture<ChangedLease> pending = AsyncCalls.call(
                result -> client.messaging().settle(client, client.shard(), handle(lease), settlement, result));
        return pending.thenApply(changed -> {
            if (changed.status() != LeaseStatus.DONE) {
                throw new LeaseLostException("message " + lease.message().id()
                        + (changed.status() == LeaseStatus.TOO_LATE
                                ? ": its lease has expired, and it was redelivered"
                                : ": it is already acknowledged, or was never delivered"));
            }
            return changed;
        });
    }

    private TopicSubscription subscriptionTo(String topic) {
        TopicSubscription subscription = subscriptions.get(topic);
        if (subscription == null) {
            throw new InvalidRequestException(
                    "topic: '" + topic + "' (expected: one of " + subscriptions.keySet() + ")");
        }
        return subscription;
    }

    private static LeaseHandle handle(LeasedMessage lease) {
        return (LeaseHandle) lease.handle();
    }
}

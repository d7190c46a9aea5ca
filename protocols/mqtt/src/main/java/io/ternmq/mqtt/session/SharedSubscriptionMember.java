package io.ternmq.mqtt.session;

import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.node.messaging.Delivery;
import io.ternmq.node.messaging.LeaseId;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.node.messaging.Received;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.MessageLocation;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.ReceivingCaller;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One client's membership in a shared subscription: a consumer group member that receives by lease from all shards.
 * Messages that are unacknowledged when it disconnects go to other members. Event loop only.
 */
final class SharedSubscriptionMember implements Callback<Received> {
    /** Maximum leased messages per member, unless its Receive Maximum is lower. */
    private static final int HELD_MAX = 32;

    private static final long WAIT_MS = TimeUnit.MINUTES.toMillis(1);

    /** The interval between checks of whether the group's start offsets have been stored in all shards. */
    private static final long STARTING_CHECK_MS = 50;

    private static final long RETRY_MS = 1_000;

    /** Represents a leading wildcard in a permission check. Only a grant on all topics matches it. */
    private static final String ANY_FIRST_LEVEL = "";

    private final SessionContext context;
    private final PubSub pubSub;
    private final MqttSession session;
    private final SessionConnection connection;
    private final SubscriptionOptions options;
    private final SharedFilter shared;
    private final String topic;
    private final ReceivingCaller caller;
    private final int heldMax;

    /** The shards in which the group's start offsets have not been stored yet. */
    private BitSet pending = new BitSet();

    /** Cancels the receive that is waiting; null if there is none. */
    private @Nullable Runnable cancelReceive;

    private long receiveCount;
    private int heldCount;

    /**
     * How many messages the next receive asks for. It doubles while there is a backlog, and otherwise returns to 1, so
     * that the first member to wake up does not take a whole burst.
     */
    private int batchSize = 1;

    private int requestedCount;
    private boolean isReceiving;
    private boolean isEnded;

    /** @param inFlightMax the client's Receive Maximum, which does not apply to QoS 0 */
    SharedSubscriptionMember(
            SessionContext context,
            MqttSession session,
            SessionConnection connection,
            SubscriptionOptions options,
            int inFlightMax) {
        this.heldMax = options.qos() == 0 ? HELD_MAX : Math.min(HELD_MAX, inFlightMax);
        this.context = context;
        this.pubSub = context.pubSub();
        this.session = session;
        this.connection = connection;
        this.options = options;
        this.caller = pubSub.newReceiver();
        this.shared = SharedFilter.of(options.filter());
        this.topic = shared.topic(pubSub.mapping());
    }

    /**
     * Starts receiving. The group's start offsets were stored when its first subscription was made. Partitions created
     * since then are read from the beginning.
     */
    void begin() {
        renewMembership();
        includeStartedShards();
        includeAddedShards(context.messaging().shardCount());
    }

    /** A waiting receive watches only the shards that existed when it began. */
    private void includeAddedShards(int knownCount) {
        pubSub.later(RETRY_MS, () -> {
            if (!isEnded) {
                int count = context.messaging().shardCount();
                if (count > knownCount) {
                    cancelReceive();
                    receive();
                }
                includeAddedShards(count);
            }
        });
    }

    private void includeStartedShards() {
        if (isEnded) {
            return;
        }
        BitSet stillPending = pubSub.groupStarts().pendingShards(shared.group(), topic);
        if (!stillPending.equals(pending)) {
            pending = stillPending;
            cancelReceive();
        }
        if (!pending.isEmpty()) {
            pubSub.later(STARTING_CHECK_MS, this::includeStartedShards);
        }
        receive();
    }

    private void cancelReceive() {
        if (cancelReceive != null) {
            cancelReceive.run();
            cancelReceive = null;
            isReceiving = false;
        }
    }

    /** Counts the client as a member of the group for the next minute, so that alerts and views see it. */
    void renewMembership() {
        if (isAuthorized()) {
            pubSub.presence().renewConsumer(shared.group(), session.clientId(), connection.remoteAddress());
        }
    }

    private boolean isAuthorized() {
        return connection
                .principal()
                .mayReceivePublished(
                        Objects.requireNonNullElse(shared.filter().brokerTopic(), ANY_FIRST_LEVEL),
                        shared.filter().toString(),
                        connection.id(),
                        shared.group());
    }

    private void receive() {
        if (isEnded || isReceiving || heldCount > heldMax / 2) {
            return;
        }
        isReceiving = true;
        if (context.memory().isTight() || !isAuthorized()) {
            receiveLater();
            return;
        }
        requestedCount = Math.min(batchSize, heldMax - heldCount);
        Receive request = Receive.of(
                        Profile.MQTT,
                        shared.group(),
                        MqttRecords.subscription(topic, shared.filter().toString()))
                .count(requestedCount)
                .waitMs(WAIT_MS)
                .shards(shard -> !pending.get(shard))
                .renewWhileOpen();
        long number = receiveCount;
        Runnable cancel = context.messaging().receive(caller, request, this);
        // A changed receiveCount means that the receive has already completed, so there is nothing to cancel.
        if (number == receiveCount) {
            cancelReceive = cancel;
        }
    }

    private void onReceiveEnded() {
        receiveCount++;
        cancelReceive = null;
    }

    private void receiveLater() {
        pubSub.later(RETRY_MS, () -> {
            isReceiving = false;
            receive();
        });
    }

    @Override
    public void onSuccess(Received received) {
        onReceiveEnded();
        isReceiving = false;
        heldCount += received.deliveries().size();
        batchSize = received.deliveries().size() < requestedCount ? 1 : Math.min(HELD_MAX, 2 * batchSize);
        long nowMs = pubSub.nowMs();
        for (Delivery leased : received.deliveries()) {
            MessageRecord record = leased.view();
            ApplicationMessage message = ApplicationMessage.at(
                    record, MessageLocation.of(leased.lease().shard(), record.position()), pubSub);
            // The group gets the whole broker topic, so acknowledge and skip messages that the filter does not match.
            if (!shared.filter().matches(message.topic())) {
                new HeldLease(leased.lease()).settle(true);
                continue;
            }
            context.cache().put(message);
            session.deliver(
                    MqttDelivery.ofShared(
                            message, context.topicIds().of(message), options, new HeldLease(leased.lease())),
                    nowMs);
        }
        session.pump();
        receive();
    }

    /** Retries the receive, because a missing topic may be created later. */
    @Override
    public void onRejected(RejectedException rejection) {
        onReceiveEnded();
        receiveLater();
    }

    @Override
    public void onUnknown(String detail) {
        onReceiveEnded();
        receiveLater();
    }

    /** Leaves the group, on unsubscribe or disconnect. */
    void end() {
        if (!isEnded) {
            isEnded = true;
            cancelReceive();
            caller.close();
            pubSub.presence().removeConsumer(shared.group(), session.clientId());
        }
    }

    /**
     * The lease of one message held by this member. The lease is renewed until the message is settled.
     * A settlement that may not have arrived is therefore sent again.
     */
    private final class HeldLease implements MqttDelivery.SharedLease, Callback<ChangedLease> {
        private final LeaseId lease;
        private Settlement settlement = Settlement.ACKNOWLEDGED;

        HeldLease(LeaseId lease) {
            this.lease = lease;
        }

        @Override
        public String group() {
            return shared.group();
        }

        @Override
        public void settle(boolean isAcknowledged) {
            end(isAcknowledged ? Settlement.ACKNOWLEDGED : new Settlement.Released(0));
        }

        @Override
        public void fail() {
            end(new Settlement.Retried(RETRY_MS, 0));
        }

        private void end(Settlement outcome) {
            heldCount--;
            settlement = outcome;
            send();
            receive();
        }

        private void send() {
            context.messaging().settle(pubSub.caller(), lease, settlement, this);
        }

        @Override
        public void onSuccess(ChangedLease result) {}

        @Override
        public void onRejected(RejectedException rejection) {
            switch (rejection.errorCode().kind()) {
                case BUSY, READ_ONLY, UNAVAILABLE -> pubSub.later(RETRY_MS, this::send);
                default -> {} // The lease no longer exists, because its topic or group is gone.
            }
        }

        @Override
        public void onUnknown(String detail) {
            pubSub.later(RETRY_MS, this::send);
        }
    }
}

package io.ternmq.mqtt.session;

import io.ternmq.broker.member.Pollers;
import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.receive.ReceiveCollector;
import io.ternmq.broker.receive.ReceiveOutcome;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.request.Callback;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.message.ApplicationMessageBatch;
import io.ternmq.mqtt.tail.CrossShardBridge;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.mqtt.topic.TopicFilter;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.lease.ChangedLease;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.lease.LeaseHandle;
import io.ternmq.shard.lease.LeasedMessageSink;
import io.ternmq.shard.lease.QueueRef;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One client's membership in a shared subscription: a consumer group member that receives by lease. Messages that are
 * unacknowledged when it disconnects go to other members. Runs on the MQTT event loop, except for the reads.
 */
final class SharedSubscriptionMember implements ReceiveCollector {
    /** Maximum leased messages per member. */
    private static final int HELD_MAX = 32;

    private static final int BYTES_MAX = 1024 * 1024;
    private static final long LEASE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long WAIT_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long RETRY_MS = 1_000;

    private final SessionContext context;
    private final MqttContext mqttContext;
    private final MqttSession mqttSession;
    private final SessionConnection sessionConnection;
    private final MqttSessionStore.Options options;
    private final SharedFilter shared;
    private final String topic;
    private final CrossShardBridge bridge;
    private final ApplicationMessageBatch batch;
    private List<MqttDelivery> readResult = new ArrayList<>();
    private long popTimeMs;
    private long bytes;
    private int heldCount;
    private boolean isReceiving;
    private volatile boolean isEnded;

    SharedSubscriptionMember(
            SessionContext context,
            MqttSession mqttSession,
            SessionConnection sessionConnection,
            MqttSessionStore.Options options) {
        this.context = context;
        this.mqttContext = context.mqttContext();
        this.batch = new ApplicationMessageBatch(context.account(), BYTES_MAX, false);
        this.mqttSession = mqttSession;
        this.sessionConnection = sessionConnection;
        this.options = options;
        this.shared = SharedFilter.of(options.filter());
        this.topic = String.valueOf(shared.filter().brokerTopic());
        this.bridge = context.bridges().of(shared);
        bridge.join();
    }

    /**
     * The group's start offsets were stored with its first subscription. Partitions created since then are read from
     * the beginning.
     */
    void begin() {
        renewMembership();
        receive();
    }

    /** Counts the client as a member of the group for the next minute, so that alerts and views see it. */
    void renewMembership() {
        if (mqttContext.broker().authorizer().mayDeliver(sessionConnection.principal(), topic, shared.group())) {
            mqttContext
                    .broker()
                    .membership()
                    .pollers()
                    .seen(
                            new Pollers.Poller(
                                    shared.group(), mqttSession.clientId(), sessionConnection.remoteAddress(), "mqtt"),
                            0);
        }
    }

    private void receive() {
        if (isEnded || isReceiving || heldCount > HELD_MAX / 2) {
            return;
        }
        isReceiving = true;
        if (context.memory().isTight()
                || !mqttContext
                        .broker()
                        .authorizer()
                        .mayDeliver(sessionConnection.principal(), topic, shared.group())) {
            receiveLater();
            return;
        }
        GroupConfig group = mqttContext.broker().catalog().group(shared.group());
        mqttContext
                .receiving()
                .receive(
                        mqttContext.internalClient(),
                        new LeaseRequest(
                                shared.group(),
                                topic,
                                LeaseRequest.ANY_QUEUE,
                                TopicSubscription.withFilter(topic, "MQTT", options.filter(), this::matcher),
                                true,
                                group != null && group.ordered(),
                                true,
                                false,
                                HELD_MAX - heldCount,
                                BYTES_MAX,
                                LEASE_MS,
                                WAIT_MS,
                                LaneMember.BASE,
                                () -> !isEnded,
                                null),
                        this);
    }

    private void receiveLater() {
        mqttContext.internalClient().later(RETRY_MS, () -> {
            isReceiving = false;
            receive();
        });
    }

    private RecordFilter matcher() {
        MessageRecord record = new MessageRecord();
        TopicFilter filter = shared.filter();
        return (buffer, index, length) ->
                filter.matches(ApplicationMessage.topicOf(record.wrap(buffer, index, length)));
    }

    @Override
    public void setPopTime(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public LeasedMessageSink begin(int bytesExpected, boolean isQuick) {
        discard();
        return (record, lease) -> {
            LeaseHandle handle = new LeaseHandle(
                    new QueueRef(
                            shared.group(), lease.from().topic(), lease.from().queueId()),
                    new long[] {lease.offset()},
                    popTimeMs);
            ApplicationMessage message = ApplicationMessage.of(record);
            boolean unused = batch.add(message); // If it does not fit, it is read again at delivery time.
            readResult.add(
                    MqttDelivery.ofShared(message, context.topicIds().of(message), options, new HeldLease(handle)));
            bytes += lease.length();
            return LeasedMessageSink.Result.TAKEN;
        };
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean isAbandoned() {
        return isEnded;
    }

    @Override
    public void discard() {
        readResult = new ArrayList<>();
        bytes = 0;
        batch.release();
    }

    @Override
    public void onSuccess(ReceiveOutcome end) {
        isReceiving = false;
        List<MqttDelivery> received = readResult;
        readResult = new ArrayList<>();
        heldCount += received.size();
        batch.messages().forEach(context.cache()::put);
        batch.release();
        long nowMs = mqttContext.nowMs();
        received.forEach(mqttDelivery -> mqttSession.deliver(mqttDelivery, nowMs));
        mqttSession.pump();
        receive();
    }

    private final class HeldLease implements MqttDelivery.Lease {
        private final LeaseHandle handle;

        HeldLease(LeaseHandle handle) {
            this.handle = handle;
        }

        @Override
        public String group() {
            return shared.group();
        }

        @Override
        public void settle(boolean isDone) {
            if (isDone) {
                bridge.onAcknowledged(handle.queue().topic());
            }
            SharedSubscriptionMember.this.settle(handle, isDone ? Settlement.ACKNOWLEDGED : new Settlement.Released(0));
        }

        @Override
        public void fail() {
            SharedSubscriptionMember.this.settle(handle, new Settlement.Retried(RETRY_MS, 0));
        }
    }

    private void settle(LeaseHandle lease, Settlement settlement) {
        heldCount--;
        mqttContext
                .receiving()
                .settlements()
                .settle(mqttContext.internalClient(), lease, settlement, new SettleCallback());
        receive();
    }

    /** Ignores failures: the message is then redelivered. */
    private static final class SettleCallback implements Callback<ChangedLease> {
        @Override
        public void onSuccess(ChangedLease result) {}

        @Override
        public void onRejected(RejectedException rejection) {}

        @Override
        public void onUnknown(String detail) {}
    }

    /** Retries, because the topic may be created later. */
    @Override
    public void onRejected(RejectedException rejection) {
        discard();
        if (rejection.errorCode() != ErrorCode.STOPPED) {
            receiveLater();
        }
    }

    @Override
    public void onUnknown(String detail) {
        onRejected(RejectedException.busy());
    }

    /** Leaves the group, on unsubscribe or disconnect. */
    void end() {
        if (!isEnded) {
            isEnded = true;
            mqttContext.broker().membership().pollers().remove(shared.group(), mqttSession.clientId());
            bridge.leave();
        }
    }
}

package io.ternmq.mqtt.session;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.ChangedLease;
import io.ternmq.broker.lease.LaneMember;
import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.lease.QueueRef;
import io.ternmq.broker.lease.TakenSink;
import io.ternmq.broker.member.Pollers;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.receive.Take;
import io.ternmq.broker.receive.TakeEnd;
import io.ternmq.broker.receive.TakeGathering;
import io.ternmq.broker.request.Answer;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.follow.SharedFeed;
import io.ternmq.mqtt.message.Publication;
import io.ternmq.mqtt.message.PublicationBatch;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.mqtt.topic.TopicFilter;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One client's membership in a shared subscription: a consumer group member that receives by lease. Messages that are
 * unacknowledged when it disconnects go to other members. Runs on the MQTT event loop, except for the reads.
 */
final class Share implements TakeGathering {
    /** Maximum leased messages per member. */
    private static final int HELD_MAX = 32;

    private static final int BYTES_MAX = 1024 * 1024;
    private static final long LEASE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long WAIT_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long TRY_AGAIN_MS = 1_000;

    private final SessionContext context;
    private final Access access;
    private final Session session;
    private final Peer peer;
    private final SessionRows.Options options;
    private final SharedFilter shared;
    private final String topic;
    private final SharedFeed feed;
    private final PublicationBatch batch;
    private List<Delivery> gathered = new ArrayList<>();
    private long popTimeMs;
    private long bytes;
    private int heldCount;
    private boolean isTaking;
    private volatile boolean isOver;

    Share(SessionContext context, Session session, Peer peer, SessionRows.Options options) {
        this.context = context;
        this.access = context.access();
        this.batch = new PublicationBatch(context.account(), BYTES_MAX, false);
        this.session = session;
        this.peer = peer;
        this.options = options;
        this.shared = SharedFilter.of(options.filter());
        this.topic = String.valueOf(shared.filter().queueTopic());
        this.feed = context.feeds().of(shared);
        feed.join();
    }

    /**
     * The group's start offsets were stored with its first subscription. Partitions created since then are read from
     * the beginning.
     */
    void begin() {
        renewMembership();
        take();
    }

    /** Counts the client as a member of the group for the next minute, so that alerts and views see it. */
    void renewMembership() {
        if (access.broker().authorizer().mayDeliver(peer.principal(), topic, shared.group())) {
            access.broker()
                    .membership()
                    .pollers()
                    .seen(new Pollers.Poller(shared.group(), session.clientId(), peer.remoteAddress(), "mqtt"), 0);
        }
    }

    private void take() {
        if (isOver || isTaking || heldCount > HELD_MAX / 2) {
            return;
        }
        isTaking = true;
        if (context.memory().isTight()
                || !access.broker().authorizer().mayDeliver(peer.principal(), topic, shared.group())) {
            takeLater();
            return;
        }
        GroupConfig group = access.broker().catalog().group(shared.group());
        access.receiving()
                .take(
                        access.own(),
                        new Take(
                                shared.group(),
                                topic,
                                Take.ANY_QUEUE,
                                Subscription.by(topic, "MQTT", options.filter(), this::matcher),
                                true,
                                group != null && group.ordered(),
                                true,
                                false,
                                HELD_MAX - heldCount,
                                BYTES_MAX,
                                LEASE_MS,
                                WAIT_MS,
                                LaneMember.BASE,
                                () -> !isOver,
                                null),
                        this);
    }

    private void takeLater() {
        access.own().later(TRY_AGAIN_MS, () -> {
            isTaking = false;
            take();
        });
    }

    private RecordFilter matcher() {
        MessageRecord record = new MessageRecord();
        TopicFilter filter = shared.filter();
        return (buffer, index, length) -> filter.matches(Publication.topicOf(record.wrap(buffer, index, length)));
    }

    @Override
    public void taken(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public TakenSink begin(int bytesExpected, boolean isQuick) {
        drop();
        return (record, lease) -> {
            LeaseHandle handle = new LeaseHandle(
                    new QueueRef(
                            shared.group(), lease.from().topic(), lease.from().queueId()),
                    new long[] {lease.offset()},
                    popTimeMs);
            Publication message = Publication.of(record);
            boolean unused = batch.add(message); // If it does not fit, it is read again at delivery time.
            gathered.add(Delivery.ofShared(message, context.topicIds().of(message), options, new Held(handle)));
            bytes += lease.length();
            return TakenSink.Answer.TAKEN;
        };
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean isAbandoned() {
        return isOver;
    }

    @Override
    public void drop() {
        gathered = new ArrayList<>();
        bytes = 0;
        batch.release();
    }

    @Override
    public void done(TakeEnd end) {
        isTaking = false;
        List<Delivery> taken = gathered;
        gathered = new ArrayList<>();
        heldCount += taken.size();
        batch.messages().forEach(context.cache()::put);
        batch.release();
        long nowMs = access.nowMs();
        taken.forEach(delivery -> session.deliver(delivery, nowMs));
        session.pump();
        take();
    }

    private final class Held implements Delivery.Lease {
        private final LeaseHandle handle;

        Held(LeaseHandle handle) {
            this.handle = handle;
        }

        @Override
        public String group() {
            return shared.group();
        }

        @Override
        public void settle(boolean isDone) {
            if (isDone) {
                feed.done(handle.queue().topic());
            }
            Share.this.settle(handle, isDone ? Settlement.DONE : new Settlement.PutBack(0));
        }

        @Override
        public void fail() {
            Share.this.settle(handle, new Settlement.Retried(TRY_AGAIN_MS, 0));
        }
    }

    private void settle(LeaseHandle lease, Settlement how) {
        heldCount--;
        access.receiving().settling().settle(access.own(), lease, how, new Settled());
        take();
    }

    /** Ignores failures: the message is then redelivered. */
    private static final class Settled implements Answer<ChangedLease> {
        @Override
        public void done(ChangedLease result) {}

        @Override
        public void refused(RefusedException why) {}

        @Override
        public void unknown(String detail) {}
    }

    /** Retries, because the topic may be created later. */
    @Override
    public void refused(RefusedException why) {
        drop();
        if (why.refusal() != Refusal.STOPPED) {
            takeLater();
        }
    }

    @Override
    public void unknown(String detail) {
        refused(RefusedException.busy());
    }

    /** Leaves the group, on unsubscribe or disconnect. */
    void end() {
        if (!isOver) {
            isOver = true;
            access.broker().membership().pollers().remove(shared.group(), session.clientId());
            feed.leave();
        }
    }
}

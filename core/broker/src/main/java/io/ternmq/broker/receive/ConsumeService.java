package io.ternmq.broker.receive;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.broker.traffic.ConsumeLimiter;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.Unfinished;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.command.AwaitMessages;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.lease.AwaitLeasable;
import io.ternmq.shard.lease.FindLeasableQueues;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.participant.MarkerOutcomes;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.tail.FoundRecord;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to consumers, by offset or by lease. Thread-safe; each request is processed on its client's event
 * loop.
 */
public final class ConsumeService {
    /** The longest interval at which a request paused by back-pressure checks for free memory. */
    private static final long MEMORY_RETRY_MS_MAX = 50;

    private static final int DELAYED_REQUEST_BYTES = 1_024;
    private static final Callback<Object> IGNORED = Callback.of(result -> {}, rejection -> {});

    private final Broker broker;
    private final ConsumerRules rules;
    private final RecentReads recent;
    private final MarkerOutcomes markerOutcomes;
    private final SettlementService settlements;
    private final Offsets offsets;
    private final ProgressGuard guard;
    private final PausedMembers pausedMembers;

    public ConsumeService(Broker broker, ConsumerRules rules) {
        this.broker = broker;
        this.rules = rules;
        this.markerOutcomes = new MarkerOutcomes(broker.shard().reader());
        this.recent = new RecentReads(broker.shard().reader());
        this.guard = new ProgressGuard(broker);
        this.pausedMembers = new PausedMembers(broker);
        this.settlements = new SettlementService(broker.shard().leases(), guard);
        this.offsets = new Offsets(broker, rules, guard);
    }

    /**
     * Reads by offset, long polling if necessary.
     *
     * @param callback rejected if the group may not read the queue or the broker is overloaded
     */
    public void read(
            Client client,
            OffsetReadRequest request,
            ResponseCollector<? extends RecordSink, OffsetReadResult> callback) {
        ReadJob job;
        try {
            client.principal().requireReceive(request.topic(), request.group());
            GroupConfig group = rules.group(client::owner, request.group());
            Topic topic = rules.queue(request.topic(), request.queueId());
            Connection member = client.member();
            QueueClaim claim = member == null
                    ? null
                    : broker.queueOwnership().claim(request.group(), request.topic(), request.queueId(), member);
            commit(client, request, claim);
            reportRead(request, topic.queueNo(request.queueId()));
            job = new ReadJob(
                    this,
                    client,
                    request,
                    callback,
                    topic.queueNo(request.queueId()),
                    callback.chargesQuota()
                            ? broker.throttles().limiter(group, client.throttles())
                            : limiter(group, client),
                    claim);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return;
        }
        job.start();
    }

    private void reportRead(OffsetReadRequest request, int queueNo) {
        if (!request.group().equals(Names.MQTT_GROUP)) {
            boolean isAtFirst = request.offset() <= broker.shard().queues().minOffset(queueNo);
            broker.shard().firstReads().onRead(queueNo, isAtFirst, broker.timeMs());
        }
    }

    private ConsumeLimiter limiter(GroupConfig group, Client client) {
        return broker.throttles()
                .limiter(group, client.throttles())
                .with(broker.authentication().quotas(), client.principal());
    }

    private void commit(Client client, OffsetReadRequest request, @Nullable QueueClaim claim) {
        if (request.committed() != OffsetReadRequest.NOTHING_COMMITTED) {
            long valid = broker.catalog()
                    .epochs(request.topic(), request.queueId())
                    .truncate(request.committed(), request.epoch());
            CommittedOffset offset = new CommittedOffset(request.group(), request.topic(), request.queueId(), valid);
            // If the shard is too busy, the commit is dropped; the client soon sends another.
            guard.beforeCommit(client, offset, IGNORED, () -> {
                var _ = client.submit(broker.queueOwnership().commit(offset, claim, Outcome.ignored()));
            });
        }
    }

    /**
     * Receives messages by lease, long polling if necessary.
     *
     * @param callback rejected if the group may not consume the topic or the broker is overloaded
     */
    public void receive(Client client, LeaseRequest request, ReceiveCollector callback) {
        ReceiveJob job;
        try {
            client.principal().requireReceive(request.topic(), request.group());
            GroupConfig group = rules.group(client::owner, request.group());
            var _ = topic(request.topic(), request.queueId());
            job = new ReceiveJob(this, client, request, callback, group.retryMax(), limiter(group, client));
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return;
        }
        guard.beforeLeasing(client, request.group(), request.topic(), callback, job::start);
    }

    /**
     * Reads messages by log position, following relocations and skipping deleted messages.
     *
     * @param positions must not be modified afterwards
     * @param found receives each message on a reader thread
     * @param callback called after the last lookup
     */
    public void readAt(Client client, long[] positions, FoundRecord found, Callback<Boolean> callback) {
        client.principal().requireRead();
        boolean _ = readOnReaderThread(
                client,
                scratch -> {
                    MessageRecord record = new MessageRecord();
                    for (int i = 0; i < positions.length; i++) {
                        boolean unusedFound = broker.readMessage(positions[i], found.sink(i, record), scratch);
                    }
                    return () -> callback.onSuccess(true);
                },
                () -> callback.onUnknown("the log could not be read"),
                callback);
    }

    /** Waits until messages are available, without receiving them. The request's size limits are ignored. */
    public void awaitAvailable(Client client, LeaseRequest request, Callback<ReceiveOutcome.Kind> callback) {
        long deadlineMs = request.waitMs() == 0 ? 0 : broker.shard().timeMs() + request.waitMs();
        poll(
                client,
                request,
                ReceiveOutcome.Kind.TOO_MANY_WAIT,
                callback,
                poll -> new AwaitLeasable(
                        broker.shard().leases(), request.toWaitRequest(deadlineMs, filter(client, request)), poll));
    }

    /** Finds the queues that have messages for the request now, without receiving them. */
    public void findDeliverableQueues(Client client, LeaseRequest request, Callback<List<Integer>> callback) {
        poll(
                client,
                request,
                List.of(),
                callback,
                poll -> new FindLeasableQueues(
                        broker.shard().leases(), request.toWaitRequest(0, filter(client, request)), poll));
    }

    /** @param ifTooMany the result if the client has too many long polls */
    private <T> void poll(
            Client client,
            LeaseRequest request,
            T ifTooMany,
            Callback<T> callback,
            Function<LongPoll<T>, Command> command) {
        try {
            var _ = check(client, request.group(), request.topic(), request.queueId());
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return;
        }
        if (!client.beginWaiting()) {
            callback.onSuccess(ifTooMany);
            return;
        }
        Principal principal = client.principal();
        Callback<T> authorized = callback.after(result -> {
            broker.authorizer().requireDeliver(principal, request.topic(), request.group());
            callback.onSuccess(result);
        });
        LongPoll<T> poll = LongPoll.of(client, authorized);
        poll.submit(command.apply(poll));
    }

    /**
     * Waits until any of the queues has a message at or after its offset, or until the time is up. The callback does not
     * say which, so the caller reads again.
     *
     * @param queues at least one, and none twice; the caller has {@linkplain #check checked} them
     */
    public void awaitAny(
            Client client,
            List<AwaitMessages.Unread> queues,
            boolean readsUncommitted,
            long waitMs,
            Callback<Boolean> callback) {
        if (!client.beginWaiting()) {
            callback.onRejected(RejectedException.busy());
        } else {
            LongPoll<Boolean> poll = LongPoll.of(client, callback);
            poll.submit(new AwaitMessages(queues, readsUncommitted, broker.timeMs() + waitMs, poll));
        }
    }

    /** Queries the number of a group's pending long polls over all queues of a topic. */
    public void countWaiting(Client client, String group, String topic, Callback<Integer> callback) {
        client.principal().requireViewGroup(group);
        client.submit(
                broker.shard().leases().countWaiting(group, topic, new LoopCallback<>(client, callback)), callback);
    }

    /** See {@link io.ternmq.shard.lease.PeerProgress}. */
    public void findUnfinished(
            Client client, String group, String topic, List<Integer> epochs, Callback<List<Unfinished>> callback) {
        client.submit(
                broker.shard().leases().findUnfinished(group, topic, epochs, new LoopCallback<>(client, callback)),
                callback);
    }

    /**
     * Removes the client from the group. If the shard is too busy to be notified, the client's canary lane memberships
     * expire shortly afterwards.
     */
    public void leave(Client client, String group) {
        Connection member = client.member();
        if (member != null) {
            broker.membership().leaveConsumers(member, group);
            var _ = client.submit(broker.shard().leases().leave(group, member.remoteAddress(), Outcome.ignored()));
        }
    }

    /** Removes the client from one canary lane of a topic. The client stays a member of the group. */
    public void leave(Client client, String group, String topic, LaneMember lane) {
        var _ = client.submit(broker.shard().leases().leaveLane(group, topic, lane, Outcome.ignored()));
    }

    public SettlementService settlements() {
        return settlements;
    }

    public PausedMembers pausedMembers() {
        return pausedMembers;
    }

    public Offsets offsets() {
        return offsets;
    }

    /**
     * Checks that the client and the group may consume the topic or queue, and returns the topic.
     *
     * @param queueId the queue, or {@link LeaseRequest#ANY_QUEUE}
     * @throws RejectedException if they may not
     */
    public Topic check(Client client, String group, String topic, int queueId) {
        client.principal().requireReceive(topic, group);
        GroupConfig _ = rules.group(client::owner, group);
        return topic(topic, queueId);
    }

    private Topic topic(String name, int queueId) {
        return queueId == LeaseRequest.ANY_QUEUE ? rules.topic(name) : rules.queue(name, queueId);
    }

    /**
     * Returns the pause before the next check for free memory. It begins short, because the memory is usually held by the
     * client's own responses, which its socket is about to take.
     *
     * @param lastMs the request's last pause; 0 if it had none
     */
    static long memoryPauseMs(long lastMs) {
        return Math.min(MEMORY_RETRY_MS_MAX, Math.max(1, 2 * lastMs));
    }

    Broker broker() {
        return broker;
    }

    RequestFilter filter(Client client, LeaseRequest request) {
        return new RequestFilter(broker.membership(), client, request);
    }

    ConsumerRules rules() {
        return rules;
    }

    RecentReads recent() {
        return recent;
    }

    MarkerOutcomes markerOutcomes() {
        return markerOutcomes;
    }

    /**
     * Runs the step after the delay, charging the request to the memory budget until then. Returns false if the budget
     * is exhausted.
     */
    boolean delay(Client client, long delayMs, int subscriptionBytes, Completion step) {
        long bytes = (long) DELAYED_REQUEST_BYTES + subscriptionBytes;
        Owner owner = client.owner();
        if (!broker.memory().tryCharge(MemoryUse.WAITING, owner, bytes)) {
            return false;
        }
        client.later(delayMs, () -> {
            broker.memory().release(MemoryUse.WAITING, owner, bytes);
            step.finish();
        });
        return true;
    }

    /**
     * Reads on a reader thread. Returns false if the readers' task queue is full, in which case the request has been
     * rejected.
     *
     * @param wantedBytes the size for which the client must still have memory when the read begins
     * @param readBytes the size of what was read, which is charged to the client until its event loop takes over
     * @param withoutMemory runs instead of the read if the reads queued before it have used up the memory
     */
    boolean readOnReaderThread(
            Client client,
            Function<ReadScratch, Completion> reading,
            long wantedBytes,
            LongSupplier readBytes,
            Completion withoutMemory,
            Completion failed,
            Callback<?> callback) {
        MemoryLimit.Share memory = client.memory();
        Function<ReadScratch, Completion> charged = scratch -> {
            if (!memory.fits(wantedBytes)) {
                return withoutMemory;
            }
            Completion next = reading.apply(scratch);
            long bytes = readBytes.getAsLong();
            memory.hold(bytes);
            return () -> {
                memory.release(bytes);
                next.finish();
            };
        };
        return readOnReaderThread(client, charged, failed, callback);
    }

    private boolean readOnReaderThread(
            Client client, Function<ReadScratch, Completion> reading, Completion failed, Callback<?> callback) {
        boolean accepted = broker.readers().submit(client.replies(), reading, failed);
        if (!accepted) {
            callback.onRejected(RejectedException.busy());
        }
        return accepted;
    }
}

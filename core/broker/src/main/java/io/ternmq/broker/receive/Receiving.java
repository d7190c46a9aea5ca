package io.ternmq.broker.receive;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.access.Ignored;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.claim.QueueClaim;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.LaneMember;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.tail.FoundRecord;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.RecordSink;
import io.ternmq.protocol.message.MessageRecord;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to consumers, by offset or by lease. Thread-safe; each request is processed on its client's event
 * loop.
 */
public final class Receiving {
    /** The interval at which a request paused by back-pressure checks for free memory. */
    static final long LOOK_FOR_ROOM_MS = 50;

    private static final int DELAYED_REQUEST_BYTES = 1_024;

    private final Broker broker;
    private final ConsumerRules rules;
    private final RecentReads recent;
    private final Settling settling;
    private final Offsets offsets;

    public Receiving(Broker broker, ConsumerRules rules) {
        this.broker = broker;
        this.rules = rules;
        this.recent = new RecentReads(broker.shard().queues(), broker.pageCache());
        this.settling = new Settling(broker.shard().leases());
        this.offsets = new Offsets(broker);
    }

    /**
     * Reads by offset, long polling if necessary.
     *
     * @param answer rejected if the group may not read the queue or the broker is overloaded
     */
    public void read(Client client, Read request, Gathering<? extends RecordSink, ReadEnd> answer) {
        ReadJob job;
        try {
            client.principal().toReceive(request.topic(), request.group());
            GroupConfig group = rules.group(request.group());
            Topic topic = rules.queue(request.topic(), request.queueId());
            Connection member = client.member();
            QueueClaim claim = member == null
                    ? null
                    : broker.turns().claim(request.group(), request.topic(), request.queueId(), member);
            commit(client, request, claim);
            job = new ReadJob(
                    this,
                    client,
                    request,
                    answer,
                    topic.queueNo(request.queueId()),
                    broker.throttles().gate(group, client.throttles()),
                    claim);
        } catch (RefusedException why) {
            answer.refused(why);
            return;
        }
        job.start();
    }

    private void commit(Client client, Read request, @Nullable QueueClaim claim) {
        if (request.committed() != Read.NOTHING_COMMITTED) {
            CommittedOffset offset =
                    new CommittedOffset(request.group(), request.topic(), request.queueId(), request.committed());
            boolean unused =
                    client.submit(broker.turns().commit(offset, claim, new Ignored<>())); // a lost commit is repeated soon
        }
    }

    /**
     * Receives messages by lease, long polling if necessary.
     *
     * @param answer rejected if the group may not consume the topic or the broker is overloaded
     */
    public void take(Client client, Take request, TakeGathering answer) {
        TakeJob job;
        try {
            client.principal().toReceive(request.topic(), request.group());
            GroupConfig group = rules.group(request.group());
            Topic unused = topic(request.topic(), request.queueId());
            job = new TakeJob(
                    this,
                    client,
                    request,
                    answer,
                    group.retryMax(),
                    broker.throttles().gate(group, client.throttles()));
        } catch (RefusedException why) {
            answer.refused(why);
            return;
        }
        job.start();
    }

    /**
     * Reads messages by log position, following relocations and skipping deleted messages.
     *
     * @param positions must not be modified afterwards
     * @param found receives each message on a reader thread
     * @param answer called after the last lookup
     */
    public void readAt(Client client, long[] positions, FoundRecord found, Answer<Boolean> answer) {
        client.principal().toLook();
        boolean unused = readElsewhere(
                client,
                scratch -> {
                    MessageRecord record = new MessageRecord();
                    for (int i = 0; i < positions.length; i++) {
                        boolean unusedIsThere = broker.readMessage(positions[i], found.sink(i, record), scratch);
                    }
                    return () -> answer.done(true);
                },
                () -> answer.unknown("the log could not be read"),
                answer);
    }

    /** Waits until messages are available, without receiving them. The request's size limits are ignored. */
    public void awaitSome(Client client, Take request, Answer<TakeEnd.Kind> answer) {
        try {
            Topic unused = check(client, request.group(), request.topic(), request.queueId());
        } catch (RefusedException why) {
            answer.refused(why);
            return;
        }
        if (!client.beginWaiting()) {
            answer.done(TakeEnd.Kind.TOO_MANY_WAIT);
            return;
        }
        long deadlineMs = request.waitMs() == 0 ? 0 : broker.shard().timeMs() + request.waitMs();
        Principal principal = client.principal();
        Answer<TakeEnd.Kind> authorized = answer.after(kind -> {
            broker.authorizer().requireDeliver(principal, request.topic(), request.group());
            answer.done(kind);
        });
        if (!client.submit(new SomeWait(broker.shard().leases(), request.wanted(deadlineMs), client, authorized))) {
            client.endWaiting();
            answer.refused(RefusedException.busy());
        }
    }

    /** Queries the number of a group's pending long polls over all queues of a topic. */
    public void countWaiting(Client client, String group, String topic, Answer<Integer> answer) {
        client.principal().toSeeGroup(group);
        submit(client, broker.shard().leases().countWaiting(group, topic, new LoopAnswer<>(client, answer)), answer);
    }

    /**
     * Removes the client from the group. If the shard is too busy to be notified, the client's lanes expire shortly
     * afterwards.
     */
    public void leave(Client client, String group) {
        Connection member = client.member();
        if (member != null) {
            broker.membership().leaveConsumers(member, group);
            boolean unused =
                    client.submit(broker.shard().leases().leave(group, member.remoteAddress(), new Ignored<>()));
        }
    }

    /** Removes the client from one lane of a topic. It stays a member of the group. */
    public void leave(Client client, String group, String topic, LaneMember lane) {
        boolean unused = client.submit(broker.shard().leases().leaveLane(group, topic, lane, new Ignored<>()));
    }

    public Settling settling() {
        return settling;
    }

    public Offsets offsets() {
        return offsets;
    }

    /**
     * Checks that the client and the group may consume the topic or queue, and returns the topic.
     *
     * @param queueId the queue, or {@link Take#ANY_QUEUE}
     * @throws RefusedException if they may not
     */
    public Topic check(Client client, String group, String topic, int queueId) {
        client.principal().toReceive(topic, group);
        GroupConfig unused = rules.group(group);
        return topic(topic, queueId);
    }

    private Topic topic(String name, int queueId) {
        return queueId == Take.ANY_QUEUE ? rules.topic(name) : rules.queue(name, queueId);
    }

    Broker broker() {
        return broker;
    }

    ConsumerRules rules() {
        return rules;
    }

    RecentReads recent() {
        return recent;
    }

    /**
     * Runs the step after the delay, charging the request to the memory budget until then. Returns false if the budget
     * is exhausted.
     */
    boolean delay(Client client, long delayMs, int subscriptionBytes, Completion step) {
        long bytes = (long) DELAYED_REQUEST_BYTES + subscriptionBytes;
        if (!broker.memory().tryCharge(MemoryUse.WAITING, bytes)) {
            return false;
        }
        client.later(delayMs, () -> {
            broker.memory().release(MemoryUse.WAITING, bytes);
            step.finish();
        });
        return true;
    }

    /** Submits a command to the shard, or rejects the request as busy. */
    static void submit(Client client, Command command, Answer<?> answer) {
        if (!client.submit(command)) {
            answer.refused(RefusedException.busy());
        }
    }

    /** Reads on a reader thread. Returns false if the queue is full, in which case the request has been rejected. */
    boolean readElsewhere(
            Client client, Function<ReadScratch, Completion> reading, Completion failed, Answer<?> answer) {
        boolean taken = broker.readers().submit(client.replies(), reading, failed);
        if (!taken) {
            answer.refused(RefusedException.busy());
        }
        return taken;
    }
}

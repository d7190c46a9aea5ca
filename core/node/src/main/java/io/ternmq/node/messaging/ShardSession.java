package io.ternmq.node.messaging;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.member.QueueLocks;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.SendBackService;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.retry.SendBackCopier;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One caller's direct access to a shard that this node leads, without copying, encoding or switching threads. Use it
 * on the caller's event loop, where the callbacks run. A method either throws a {@link RejectedException} or completes
 * its callback.
 */
public final class ShardSession {
    /** The result if a group has no committed offset, or if a partition has no message. */
    public static final long NONE = Offsets.NONE;

    private final ShardMessaging services;
    private final Client client;

    ShardSession(ShardMessaging services, Client client) {
        this.services = services;
        this.client = client;
    }

    boolean isOf(LocalShard shard) {
        return services.shard == shard;
    }

    /** Stores the messages in this shard. The request's buffers may be reused once this returns. */
    public void send(ProduceRequest request, ProduceCallback callback) {
        services.produce.send(client, request, callback);
    }

    /**
     * Commits or rolls back the half message identified by the position and offset from its send response. The first
     * decision wins.
     */
    public void endTransaction(long position, long offset, String group, boolean commit, Callback<Boolean> callback) {
        end(new TransactionEnd(position, offset, group, commit ? Verdict.COMMIT : Verdict.ROLL_BACK), callback);
    }

    /** Reports that the half message's local transaction is still running, which resets its check count. */
    public void extendTransaction(long position, long offset, String group, Callback<Boolean> callback) {
        end(new TransactionEnd(position, offset, group, Verdict.WORKING), callback);
    }

    private void end(TransactionEnd end, Callback<Boolean> callback) {
        services.produce.endTransaction(client, end, callback.after(done -> callback.onSuccess(true)));
    }

    /** Recalls a timed message by the handle from its send response. The callback gets the message id. */
    public void recall(String topic, String handle, Callback<String> callback) {
        services.recalls.recall(client, topic, handle, callback);
    }

    /**
     * A message that a consumer read by offset and failed to process.
     *
     * @param topic null for the group's retry topic
     * @param position the log position encoded in the message id
     * @param delayLevel negative to dead-letter it, 0 for the group's retry delays
     * @param retryMax negative for the group's limit
     * @param failure a one-line reason, or empty
     * @param retries the retry count to record in a dead letter
     */
    public record Failed(
            String group,
            @Nullable String topic,
            long position,
            int delayLevel,
            int retryMax,
            String failure,
            int retries) {}

    /** Stores a retry or dead-letter copy of the message. The result is its size in bytes. */
    public void sendBack(Failed message, Callback<Integer> callback) {
        var options =
                new SendBackCopier.Options(message.delayLevel, message.retryMax, message.failure, message.retries);
        services.sendBacks.sendBack(
                client, new SendBackService.Request(message.group, message.position, options), callback.after(bytes -> {
                    String topic = message.topic == null ? Names.retryTopic(message.group) : message.topic;
                    services.broker.traffic().recordSentBack(topic, message.group, bytes);
                    callback.onSuccess(bytes);
                }));
    }

    /**
     * Throws unless both the caller and the group may consume the partition. The partition may be
     * {@link Receive#ANY_PARTITION}.
     */
    public void check(String group, String topic, int partition) {
        Topic unused = services.consume.check(client, group, topic, partition);
    }

    public void receive(Receive receive, ReceiveCollector collector) {
        LeaseRequest request;
        try {
            request = toRequest(receive);
        } catch (RejectedException rejection) {
            collector.onRejected(rejection);
            return;
        }
        services.consume.receive(client, request, collector);
    }

    /** Waits until the receive would get a message, without leasing it. */
    public void awaitAvailable(Receive receive, Callback<ReceiveOutcome.Kind> callback) {
        services.consume.awaitAvailable(client, toRequest(receive), callback);
    }

    private LeaseRequest toRequest(Receive receive) {
        // authorize first, because the group lookup below may auto-create the group
        client.principal().requireReceive(receive.topic(), receive.group());
        boolean pullsRetries = receive.profile().mayPullRetries() && services.assignments.readsRetries(receive.group());
        return receive.toRequest(services.rules.group(receive.group()).ordered(), !pullsRetries);
    }

    public void settle(LeaseHandle lease, Settlement settlement, Callback<ChangedLease> callback) {
        services.consume.settlements().settle(client, lease, settlement, callback);
    }

    /** Settles the leases. The results are in the same order as the leases. */
    public void settle(List<LeaseHandle> leases, Settlement settlement, Callback<List<Settlement.Result>> callback) {
        services.consume.settlements().settle(client, leases, settlement, callback);
    }

    public void countWaiting(String group, String topic, Callback<Integer> callback) {
        services.consume.countWaiting(client, group, topic, callback);
    }

    /** Removes the caller from the group and from the group's canary lanes. */
    public void leave(String group) {
        services.consume.leave(client, group);
    }

    public void leaveLane(String group, String topic, String lane, String memberName) {
        services.consume.leave(client, group, topic, new LaneMember(lane, memberName));
    }

    public void read(Read read, ResponseCollector<? extends RecordSink, OffsetReadResult> collector) {
        services.consume.read(client, read.toRequest(), collector);
    }

    /** Throws unless the partition exists and its topic is readable. */
    public void checkReadable(String topic, int partition) {
        Topic unused = services.rules.queue(topic, partition);
    }

    /** Throws unless the caller may be a member of the group and the group may consume. */
    public void checkGroup(String group) {
        client.principal().requireReceive(group);
        GroupConfig unused = services.rules.group(group);
    }

    /**
     * Commits the group's offset. A member's commit has no effect while other members consume the partition by lease.
     */
    public void commit(String group, String topic, int partition, long offset, Callback<Long> callback) {
        offsets()
                .commit(
                        client,
                        new CommittedOffset(group, topic, partition, offset),
                        callback.after(done -> callback.onSuccess(offset)));
    }

    /** Fetches the group's committed offset, or {@link #NONE} if it has none. */
    public void committed(String group, String topic, int partition, Callback<Long> callback) {
        offsets().committed(client, group, topic, partition, callback);
    }

    /**
     * Returns whether the partition's first message is recent. If so, a group without an offset starts at that message,
     * regardless of the start position that the client requests.
     */
    public boolean isFirstMessageRecent(String topic, int partition) {
        return offsets().isFirstMessageRecent(topic, partition);
    }

    public long firstOffset(String topic, int partition) {
        return offsets().range(client, topic, partition).begin();
    }

    /** Returns the offset that the partition's next message will get. */
    public long endOffset(String topic, int partition) {
        return offsets().range(client, topic, partition).end();
    }

    /** Finds the first message stored at or after a time. */
    public void offsetAt(String topic, int partition, long timeMs, Callback<Long> callback) {
        offsets().ofTime(client, topic, partition, timeMs, callback);
    }

    /** Finds the store time of the partition's first message, or {@link #NONE}. */
    public void firstStoreTime(String topic, int partition, Callback<Long> callback) {
        offsets().oldestMs(client, topic, partition, callback);
    }

    private Offsets offsets() {
        return services.consume.offsets();
    }

    public record TopicPartition(String topic, String brokerName, int id) {}

    /**
     * Locks partitions of this shard for an ordered consumer. Acquires the requested partitions that are free, and
     * renews the locks that the consumer already holds.
     *
     * @param callback gets the partitions that the client now holds
     */
    public void lock(
            String group, String clientId, List<TopicPartition> wanted, Callback<List<TopicPartition>> callback) {
        client.principal().requireReceive(group);
        if (services.rules.find(group) == null) {
            throw RejectedException.unknownGroup(group);
        }
        services.broker.locking().lock(client, group, clientId, existing(wanted), callback.after(locked -> {
            if (locked.full() && locked.queues().isEmpty()) {
                throw new RejectedException(ErrorCode.BUSY, "too many queues are locked, try again later");
            }
            callback.onSuccess(locked.queues().stream()
                    .map(queue -> new TopicPartition(queue.topic(), brokerName(), queue.queueId()))
                    .toList());
        }));
    }

    /** The result is the number of locks released. */
    public void unlock(String group, String clientId, List<TopicPartition> held, Callback<Integer> callback) {
        services.broker.locking().unlock(client, group, clientId, existing(held), callback);
    }

    private List<QueueLocks.LockedQueue> existing(List<TopicPartition> partitions) {
        return partitions.stream()
                .filter(partition -> {
                    Topic topic = services.broker.catalog().topic(partition.topic);
                    return partition.brokerName.equals(brokerName()) && topic != null && topic.hasQueue(partition.id);
                })
                .map(partition -> new QueueLocks.LockedQueue(partition.topic, partition.id))
                .distinct()
                .toList();
    }

    /** @param mode PULL or POP */
    public record Assigned(List<TopicPartition> partitions, String mode) {}

    /**
     * Returns a member's share of a topic; empty if the topic or the group is not known yet.
     *
     * @param strategy AVG or AVG_BY_CIRCLE
     */
    public Optional<Assigned> assignment(
            String group, String topic, String clientId, String strategy, boolean isBroadcasting) {
        return services.assignments
                .of(client, new Assignments.AssignmentRequest(topic, group, clientId, strategy, isBroadcasting))
                .map(assignment -> new Assigned(
                        assignment.queues().stream()
                                .map(queue -> new TopicPartition(
                                        topic,
                                        queue.brokerName().isEmpty() ? brokerName() : queue.brokerName(),
                                        queue.id()))
                                .toList(),
                        assignment.mode()));
    }

    private String brokerName() {
        return services.shard.identity().brokerName();
    }
}

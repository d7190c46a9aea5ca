package io.ternmq.node.messaging;

import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.RoundRobin;
import io.ternmq.broker.send.SendBackService;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRef;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.attribute.SendRules;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.receive.ChangedLease;
import io.ternmq.protocol.receive.LeaseHandle;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.remoting.RankedQueue;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.MessageSource;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.EpochPage;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.retry.SendBackCopier;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.timer.TimerKey;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The one entry point through which protocol adapters and the embedded engine send and consume messages. One instance
 * per node; thread-safe. Call each method on the caller's event loop. A method either throws a
 * {@link RejectedException}, or runs its callback once on that loop, possibly before it returns.
 *
 * <p>A method that takes a {@link LocalShard} runs at once in a shard that this node leads, without copying messages or
 * switching threads. The other methods work on any node, for any shard: they copy the messages, and call the shard's
 * leader. Both kinds end in the same {@link BrokerServices}.
 */
public final class Messaging {
    /** The result if a group has no committed offset, or if a partition has no message. */
    public static final long NONE = Offsets.NONE;

    private static final int NO_PRIORITIES = -1;

    final ShardRouter router;
    final ShardChooser chooser;
    final TopicLookups lookups;
    private final Node node;
    private final PartitionDirectory topics;

    private final RoundRobin receiveTurns = new RoundRobin();

    public Messaging(Node node) {
        this.node = node;
        this.router = node.router();
        this.chooser = new ShardChooser(router);
        this.topics = new PartitionDirectory(router);
        this.lookups = new TopicLookups(router, chooser);
    }

    /** Registers the messaging requests that other nodes may send to this node. */
    public static void register(Node node) {
        node.register(
                StoreMessages.class,
                FindOrCreateTopic.class,
                FindDuplicates.class,
                CancelAttempts.class,
                TopicLayout.FindTopicLayout.class,
                LeaseMessages.class,
                AwaitDeliverable.class,
                FindDeliverableQueues.class,
                SettleLease.class,
                SettleLeases.class,
                RemovePollingMember.class,
                StartShareGroup.class,
                OffsetRequest.class,
                ReadPartitions.class,
                AwaitPartitions.class,
                AppendBatch.class,
                FindOffset.class,
                ForwardTransport.StoreForwarded.class,
                ForwardTransport.AwaitForwarded.class,
                FindUnfinished.class);
    }

    public Node node() {
        return node;
    }

    public PartitionDirectory topics() {
        return topics;
    }

    public int shardCount() {
        return router.count();
    }

    public String brokerName(int shard) {
        return router.shard(shard).brokerName();
    }

    /** @throws RejectedException if no shard has that broker name */
    public int shardNumber(String brokerName) {
        return chooser.named(brokerName).number();
    }

    /**
     * Stores all the messages in one shard. The shard is chosen by the first of these that is present: the shard named
     * in the request, the ordering key, the first key, the message id. If none is present, the shards are tried
     * round-robin until one accepts the messages.
     */
    public void send(Caller caller, Send send, Callback<Sent> callback) {
        try {
            caller.principal().requireSend(send.topic());
            route(caller, send, callback).start(send.property(PropertyNames.UNIQUE_KEY));
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        }
    }

    /** Stores the messages in this shard. The request's buffers may be reused once this returns. */
    public void send(Caller caller, LocalShard shard, ProduceRequest request, ProduceCallback callback) {
        BrokerServices.of(shard).creations.send(shard.client(caller), request, callback);
    }

    /** Stores the messages of a caller that is already bound to the shard, as in a {@link ShardRequest}. */
    public void send(Client client, LocalShard shard, ProduceRequest request, ProduceCallback callback) {
        BrokerServices.of(shard).produce.send(client, request, callback);
    }

    /**
     * Stores messages in the shard that their ordering key maps to, for senders that do not apply TernMQ's partitioner
     * themselves. For an older topic that predates this partitioner, the messages stay in the shard that received them.
     *
     * @param orderingKey if empty, only the messages of a compacted topic change shards
     * @param keys the first message's keys
     */
    public void sendByKey(
            Caller caller,
            LocalShard arrivedAt,
            Profile profile,
            ProduceRequest request,
            String orderingKey,
            List<String> keys,
            ProduceCallback callback) {
        ShardHandle target = orderingKey.isEmpty()
                ? shardByCompactedKey(request.topic(), keys, arrivedAt)
                : shardByOrderingKey(request.topic(), orderingKey);
        if (target == null) {
            send(caller, arrivedAt, request, callback);
        } else {
            forward(caller, arrivedAt, target, profile, request, callback);
        }
    }

    /** May return the receiving shard, because only a routed send is redirected when the partition count changes. */
    private @Nullable ShardHandle shardByOrderingKey(String topic, String key) {
        KeyRouting layout = chooser.layout(topic);
        if (layout == null || (chooser.isSharded(topic) && !layout.isUnified())) {
            return null;
        }
        return chooser.isSharded(topic) ? chooser.byOrderingKey(layout, key) : router.metadata();
    }

    private @Nullable ShardHandle shardByCompactedKey(String topic, List<String> keys, LocalShard arrivedAt) {
        KeyRouting layout = chooser.isCompacted(topic) ? chooser.layout(topic) : null;
        ShardHandle target = layout == null ? null : chooser.byCompactedKey(layout, MessageKeys.join(keys));
        return target == null || target.number() == arrivedAt.number() ? null : target;
    }

    private void forward(
            Caller caller,
            LocalShard arrivedAt,
            ShardHandle target,
            Profile profile,
            ProduceRequest request,
            ProduceCallback callback) {
        MessageFields fields = new MessageFields();
        MessageSource source = request.messages();
        List<Outgoing> messages = new ArrayList<>(source.count());
        for (int i = 0; i < source.count(); i++) {
            source.next(fields.clear());
            messages.add(Outgoing.of(fields));
        }
        // count the send here, because the node that stores it cannot apply this connection's rate limit
        if (target.local() == null) {
            caller.onSent(source.count(), source.contentBytes(), arrivedAt.timeMs());
        }
        Send send = Send.of(profile, request.topic(), messages);
        send(caller, send, callback.after(sent -> callback.onSuccess(new ForwardedSend(sent.receipts()))));
    }

    /**
     * Stores a Kafka producer's batch atomically in a partition of this shard. The batch's buffer may be reused once
     * this returns. It is copied only if another node leads the shard.
     */
    public void append(
            Caller caller, int shard, SendTarget.Append target, ProducedBatch batch, Callback<Appended> callback) {
        ShardHandle leader = router.shard(shard);
        LocalShard local = leader.local();
        try {
            Topic topic = leader.catalog().topic(target.topic());
            String problem = (topic == null ? SendRules.NONE : topic.sendRules()).sizeProblem(batch.sentBytes());
            if (problem != null) {
                node.memory()
                        .limits()
                        .hit(
                                LimitKind.MESSAGE_SIZE,
                                caller.address().nameOf(caller.principal().name(), caller.id()));
                throw new RejectedException(ErrorCode.TOO_LARGE, problem);
            }
            if (local != null) {
                AppendBatch.store(local, local.client(caller), target, batch, callback);
                return;
            }
            caller.principal().requireSend(target.topic());
            // count the send here, because the node that stores it cannot apply this connection's rate limit
            caller.onSent(batch.count(), batch.sentBytes(), node.timeMs());
            var append = new AppendBatch(target.topic(), target.queueId(), batch.copyOfBytes(), target.link());
            var _ = leader.call(caller, append, callback);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        }
    }

    RoutedSend route(Caller caller, Send send, Callback<Sent> callback) {
        Send named = router.metadata().isReplicated() ? send.withIds(node.timeMs()) : send;
        return new RoutedSend(this, caller, named, callback);
    }

    /**
     * Returns the topic that a send would go to, and auto-creates it as that send would.
     *
     * @param creator the user for whose quota a new topic counts
     */
    public void findOrCreateTopic(
            Caller caller,
            Principal creator,
            LocalShard shard,
            String topic,
            int partitions,
            Callback<Topic> callback) {
        BrokerServices.of(shard)
                .produce
                .findOrCreateTopic(
                        shard.client(caller), creator, topic, Names.TEMPLATE_TOPIC, partitions, false, callback);
    }

    /** Call once per connection. */
    public DirectSender directSender(Caller caller, Profile profile) {
        return new DirectSender(this, caller, profile);
    }

    /**
     * Commits or rolls back the half message identified by the position and offset from its send response. The first
     * decision wins.
     */
    public void endTransaction(
            Caller caller,
            LocalShard shard,
            long position,
            long offset,
            String group,
            boolean commit,
            Callback<Boolean> callback) {
        end(
                caller,
                shard,
                new TransactionEnd(position, offset, group, commit ? Verdict.COMMIT : Verdict.ROLL_BACK),
                callback);
    }

    /** Reports that the half message's local transaction is still running, which resets its check count. */
    public void extendTransaction(
            Caller caller, LocalShard shard, long position, long offset, String group, Callback<Boolean> callback) {
        end(caller, shard, new TransactionEnd(position, offset, group, Verdict.WORKING), callback);
    }

    private static void end(Caller caller, LocalShard shard, TransactionEnd end, Callback<Boolean> callback) {
        BrokerServices.of(shard)
                .produce
                .endTransaction(shard.client(caller), end, callback.after(done -> callback.onSuccess(true)));
    }

    /** Recalls a timed message by the handle from its send response. The callback gets the message id. */
    public void recall(Caller caller, LocalShard shard, String topic, String handle, Callback<String> callback) {
        BrokerServices.of(shard).recalls.recall(shard.client(caller), topic, handle, callback);
    }

    /** Recalls a timed message by its key, for a caller with its own format of handles. */
    public void recall(Caller caller, LocalShard shard, TimerKey key, Callback<String> callback) {
        BrokerServices.of(shard).recalls.recall(shard.client(caller), key, callback);
    }

    /** Stores a retry or dead-letter copy of the message. The result is its size in bytes. */
    public void sendBack(Caller caller, LocalShard shard, FailedMessage message, Callback<Integer> callback) {
        var options = new SendBackCopier.Options(
                message.delayLevel(), message.retryMax(), message.failure(), message.retries());
        var request = new SendBackService.Request(message.group(), message.position(), options);
        BrokerServices.of(shard).sendBacks.sendBack(shard.client(caller), request, callback.after(bytes -> {
            String topic = Objects.requireNonNullElseGet(message.topic(), () -> Names.retryTopic(message.group()));
            shard.broker().traffic().recordSentBack(topic, message.group(), bytes);
            callback.onSuccess(bytes);
        }));
    }

    /** Leases messages of this shard. The collector reads them straight from the log. */
    public void receive(Caller caller, LocalShard shard, Receive receive, ReceiveCollector collector) {
        BrokerServices.of(shard).receive(shard.client(caller), receive, collector);
    }

    /**
     * Leases messages from the first shard that has any; in a priority topic, from the one with the highest priority.
     * A shard that lacks the topic or has no leader is asked again during the wait.
     *
     * <p>The request is rejected if every shard rejects it, or if any shard rejects it as invalid or
     * forbidden.
     *
     * @return an action that cancels the receive; the callback does not run afterwards, and any messages that the
     *     cancelled receive leases are released
     */
    public Runnable receive(Caller caller, Receive receive, Callback<Received> callback) {
        List<ShardHandle> shards = new ArrayList<>(router.shards());
        shards.removeIf(shard -> !receive.includes(shard.number()));
        if (shards.isEmpty()) {
            throw new IllegalArgumentException("shards: none (expected: at least one of " + router.count() + ")");
        }
        if (shards.size() > 1) {
            int turn = rotate(shards, receive);
            int factor = priorityFactor(receive);
            if (factor != NO_PRIORITIES) {
                var pending = new PriorityReceive(caller, receive, shards, factor, turn, node::timeMs, callback);
                pending.start();
                return pending::cancel;
            }
        }
        long deadlineMs = node.timeMs() + receive.waitMs();
        var pending = new ShardedReceive(caller, receive.toQuery(), deadlineMs, shards, node::timeMs, callback);
        pending.start();
        return pending::cancel;
    }

    /** Rotates the shards for the group's next receive from the topic, and returns the number of that receive. */
    private int rotate(List<ShardHandle> shards, Receive receive) {
        // the round-robin counter is keyed by a hash, because the group and topic names are not validated yet and
        // could be arbitrarily long
        String source = Integer.toString(Objects.hash(receive.group(), receive.topic()));
        int turn = receiveTurns.counter(source).getAndIncrement();
        Collections.rotate(shards, -Math.floorMod(turn, shards.size()));
        return turn;
    }

    /**
     * Ranks the queues of a priority topic across shards, for a client that polls each shard by itself.
     *
     * @return false, without running the callback, unless the receive takes priorities from several shards
     */
    public boolean rankQueues(Caller caller, LocalShard shard, Receive receive, Consumer<List<RankedQueue>> callback) {
        int factor = router.count() == 1 || receive.isOrdered() ? NO_PRIORITIES : priorityFactor(receive);
        if (factor == NO_PRIORITIES) {
            return false;
        }
        check(caller, shard, receive.group(), receive.topic(), Receive.ANY_QUEUE);
        List<ShardHandle> shards = new ArrayList<>(router.shards());
        int turn = rotate(shards, receive);
        Consumer<List<PriorityRanking.Candidate>> onRanked = ranked -> callback.accept(ranked.stream()
                .map(candidate -> new RankedQueue(candidate.shard().brokerName(), candidate.queueId()))
                .toList());
        new PriorityRanking(caller, receive.toQuery(), shards, factor, turn, node::timeMs, onRanked).start();
        return true;
    }

    /** Returns the percentage of such receives that are served in priority order. Ordered groups ignore priorities. */
    private int priorityFactor(Receive receive) {
        Catalog catalog = router.metadata().catalog();
        Topic topic = catalog.topic(receive.topic());
        if (topic == null || !topic.isPrioritized()) {
            return NO_PRIORITIES;
        }
        GroupConfig group = catalog.group(receive.group());
        if (group == null) {
            return Priority.FACTOR_MAX;
        }
        return group.ordered() ? NO_PRIORITIES : Priority.factor(group.attributes());
    }

    /** Waits until the receive would get a message, without leasing it. */
    public void awaitAvailable(
            Caller caller, LocalShard shard, Receive receive, Callback<ReceiveOutcome.Kind> callback) {
        BrokerServices.of(shard).awaitAvailable(shard.client(caller), receive, callback);
    }

    public void countWaiting(Caller caller, LocalShard shard, String group, String topic, Callback<Integer> callback) {
        consume(shard).countWaiting(shard.client(caller), group, topic, callback);
    }

    public void settle(
            Caller caller,
            LocalShard shard,
            LeaseHandle lease,
            Settlement settlement,
            Callback<ChangedLease> callback) {
        consume(shard).settlements().settle(shard.client(caller), lease, settlement, callback);
    }

    /** Settles the leases. The results are in the same order as the leases. */
    public void settle(
            Caller caller,
            LocalShard shard,
            List<LeaseHandle> leases,
            Settlement settlement,
            Callback<List<Settlement.Result>> callback) {
        consume(shard).settlements().settle(shard.client(caller), leases, settlement, callback);
    }

    public void settle(Caller caller, LeaseId lease, Settlement settlement, Callback<ChangedLease> callback) {
        settle(caller, lease, settlement, null, callback);
    }

    /**
     * Settles a leased message, for example by acknowledging it.
     *
     * @param member the consumer to list as a member of the lease's group for another minute; may be null
     */
    public void settle(
            Caller caller,
            LeaseId lease,
            Settlement settlement,
            @Nullable PollingMember member,
            Callback<ChangedLease> callback) {
        if (lease.shard() < 0 || lease.shard() >= router.count()) {
            callback.onRejected(new RejectedException(
                    ErrorCode.ILLEGAL,
                    "lease: of shard " + lease.shard() + " (expected: 0.." + (router.count() - 1) + ")"));
        } else {
            var _ = router.shard(lease.shard()).call(caller, new SettleLease(lease, settlement, member), callback);
        }
    }

    /** Settles messages that were leased together with the given one, from the same partition. */
    public void settle(
            Caller caller,
            LeaseId lease,
            List<LeasedRange> offsets,
            Settlement settlement,
            Callback<ChangedLease> callback) {
        var _ = router.shard(lease.shard()).call(caller, new SettleLeases(lease, offsets, settlement), callback);
    }

    /**
     * Applies a group's {@link ShareGroupAttributes} before its first receive from a topic in this shard. The result is
     * the lease duration in milliseconds.
     */
    public void startShareGroup(
            Caller caller, int shard, String group, TopicPartitions topic, Callback<Integer> callback) {
        new ShardedGroupStart(router, caller, group, topic, callback).start(shard);
    }

    /** Reads one partition by offset. The collector reads the messages straight from the log. */
    public void read(
            Caller caller,
            LocalShard shard,
            Read read,
            ResponseCollector<? extends RecordSink, OffsetReadResult> collector) {
        consume(shard).read(shard.client(caller), read.toRequest(), collector);
    }

    /**
     * Reads messages by log position, and skips the deleted ones.
     *
     * @param positions must not be modified afterwards
     * @param found receives each message, on a reader thread
     */
    public void readAt(
            Caller caller, LocalShard shard, long[] positions, FoundRecord found, Callback<Boolean> callback) {
        consume(shard).readAt(shard.client(caller), positions, found, callback);
    }

    /**
     * Reads many partitions by offset, in one long poll. It ends as soon as any partition has a message or an error. The
     * byte limit skips no record: each partition's result continues at the first record that was left out.
     * The caller charges its user's quota for the records that it passes on, because it may fetch some of them twice.
     *
     * @return an action that cancels the fetch; the callback does not run afterwards
     */
    public Runnable fetch(Caller caller, Fetch fetch, Callback<Fetched> callback) {
        ShardedFetch pending;
        try {
            pending = new ShardedFetch(caller, fetch, router, node::timeMs, callback);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return () -> {};
        }
        pending.start();
        return pending::cancel;
    }

    /**
     * Commits the group's offset. A member's commit has no effect while other members consume the partition by lease.
     */
    public void commit(
            Caller caller,
            ShardRef shard,
            String group,
            String topic,
            int queueId,
            long offset,
            Callback<Long> callback) {
        call(caller, shard, new OffsetRequest.CommitGroupOffset(group, topic, queueId, offset), callback);
    }

    /** Fetches the group's committed offset, or {@link #NONE} if it has none. */
    public void committed(
            Caller caller, ShardRef shard, String group, String topic, int queueId, Callback<Long> callback) {
        call(caller, shard, new OffsetRequest.FetchGroupOffset(group, topic, queueId), callback);
    }

    /** Records that a group consumes a topic that is missing. The result is whether the group has ever done so. */
    public void startBeforeTopic(
            Caller caller,
            LocalShard shard,
            String group,
            String topic,
            boolean isMissing,
            Callback<Boolean> callback) {
        consume(shard).offsets().startBeforeTopic(shard.client(caller), group, topic, isMissing, callback);
    }

    private static <R> void call(Caller caller, ShardRef shard, ShardRequest<R> request, Callback<R> callback) {
        if (shard instanceof LocalShard local) {
            request.execute(local, local.client(caller), callback);
        } else {
            var _ = ((ShardHandle) shard).call(caller, request, callback);
        }
    }

    /** Counts the partition's messages that the group has not acknowledged. */
    public void lag(Caller caller, LocalShard shard, String group, String topic, int queueId, Callback<Long> callback) {
        consume(shard).offsets().lag(shard.client(caller), group, topic, queueId, callback);
    }

    public long firstOffset(Caller caller, LocalShard shard, String topic, int queueId) {
        return consume(shard)
                .offsets()
                .range(shard.client(caller), topic, queueId)
                .begin();
    }

    /** Returns the offset that the partition's next message will get. */
    public long endOffset(Caller caller, LocalShard shard, String topic, int queueId) {
        return consume(shard)
                .offsets()
                .range(shard.client(caller), topic, queueId)
                .end();
    }

    public EpochHistory epochs(Caller caller, LocalShard shard, String topic, int queueId) {
        return consume(shard).offsets().epochs(shard.client(caller), topic, queueId);
    }

    /** Returns from where a queue has begun to reuse offsets in the last day, as after a failover; null if it has not. */
    public EpochHistory.@Nullable Start recentlyReused(LocalShard shard, String topic, int queueId) {
        long sinceMs = shard.timeMs() - TimeUnit.DAYS.toMillis(1);
        return EpochPage.truncatedSince(shard.broker().catalog().table(), topic, queueId, sinceMs);
    }

    /** Returns where a consumer continues that reached an offset during an epoch, which is negative if it is unknown. */
    public long validOffset(Caller caller, LocalShard shard, String topic, int queueId, long offset, int epoch) {
        return epoch < 0 ? offset : epochs(caller, shard, topic, queueId).truncate(offset, epoch);
    }

    /** Finds an offset of a partition in any shard. */
    public void findOffset(Caller caller, int shard, FindOffset query, Callback<FindOffset.Found> callback) {
        var _ = router.shard(shard).call(caller, query, callback);
    }

    /** Finds the first message stored at or after a time. */
    public void offsetAt(
            Caller caller, LocalShard shard, String topic, int queueId, long timeMs, Callback<Long> callback) {
        consume(shard).offsets().ofTime(shard.client(caller), topic, queueId, timeMs, callback);
    }

    /** Finds the store time of the partition's first message, or {@link #NONE}. */
    public void firstStoreTime(Caller caller, LocalShard shard, String topic, int queueId, Callback<Long> callback) {
        consume(shard).offsets().oldestMs(shard.client(caller), topic, queueId, callback);
    }

    /**
     * Returns whether the partition's first message is recent. If so, a group without an offset starts at that message,
     * regardless of the start position that the client requests.
     */
    public boolean isFirstMessageRecent(LocalShard shard, String topic, int queueId) {
        return consume(shard).offsets().isFirstMessageRecent(topic, queueId);
    }

    /**
     * Throws unless both the caller and the group may consume the partition. The partition may be
     * {@link Receive#ANY_QUEUE}.
     */
    public void check(Caller caller, LocalShard shard, String group, String topic, int queueId) {
        var _ = consume(shard).check(shard.client(caller), group, topic, queueId);
    }

    /** Throws unless the partition exists and its topic is readable. */
    public void checkReadable(LocalShard shard, String topic, int queueId) {
        var _ = BrokerServices.of(shard).rules.queue(topic, queueId);
    }

    /** Throws unless the caller may be a member of the group. */
    public void checkGroup(Caller caller, LocalShard shard, String group) {
        caller.principal().requireReceive(group);
        GroupConfig _ = BrokerServices.of(shard).rules.group(caller::owner, group);
    }

    /** Removes the caller from the group and from the group's canary lanes. */
    public void leave(Caller caller, LocalShard shard, String group) {
        consume(shard).leave(shard.client(caller), group);
    }

    /** Ends the listing of a consumer that has left. If that fails, the listing expires. */
    public void leave(Caller caller, int shard, String group, PollingMember member) {
        var _ = router.shard(shard)
                .call(
                        caller,
                        new RemovePollingMember(group, member.clientId()),
                        Callback.of(done -> {}, failure -> {}));
    }

    public void leaveLane(Caller caller, LocalShard shard, String group, String topic, String lane, String memberName) {
        consume(shard).leave(shard.client(caller), group, topic, new LaneMember(lane, memberName));
    }

    /** Returns the clients that are connected to this shard. */
    public GroupMembers members(LocalShard shard) {
        return BrokerServices.of(shard).members;
    }

    public TopicRoutes routes(LocalShard shard) {
        return BrokerServices.of(shard).routes;
    }

    private static ConsumeService consume(LocalShard shard) {
        return BrokerServices.of(shard).consume;
    }
}

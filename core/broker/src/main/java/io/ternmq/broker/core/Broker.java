package io.ternmq.broker.core;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.traffic.GroupThrottles;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.segment.DiskSpace;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardSpace;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.delivery.ReadableQueues;
import io.ternmq.shard.tail.QueueWatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * A shard together with the services that the protocol adapters share. Thread-safe. Closing the broker does not close
 * the shard.
 */
public final class Broker implements AutoCloseable {
    private static final long STOP_MS_MAX = 1_000;

    private final Shard shard;
    private final Membership membership;
    private final CommittedReplies replies;
    private final EpochClock clock;
    private final Readers readers;
    private final PageCache pageCache;
    private final WriteSwitch writes = new WriteSwitch();
    private final QuietGroups quietGroups = new QuietGroups(this);
    private final Traffic traffic;
    private final GroupThrottles throttles;
    private final TransactionCheckRouter transactionChecks;
    private final ConsumerInspector consumerInspector;
    private final QueueOwnership queueOwnership;
    private final QueueLocking locking;
    private final FollowerReads followerReads;
    private final Authentication authentication;
    private volatile Supplier<Replicas> replicas = () -> Replicas.NONE;
    private volatile Cluster cluster = Cluster.NONE;
    private volatile Supplier<List<PeerShard>> peerShards = List::of;
    private volatile @Nullable RecentPeers recentPeers;
    private volatile @Nullable Arrivals arrivals;
    private volatile @Nullable PeerConsumption peerConsumption;
    private volatile Supplier<List<PeerShardReader>> localReplicas = List::of;

    /**
     * Creates the broker and registers it with the shard for transaction checks and consumer departures.
     *
     * @param replies flushed by the shard's listener at the end of each batch
     * @param clock wall-clock milliseconds
     */
    public Broker(Shard shard, Membership membership, CommittedReplies replies, EpochClock clock) {
        this(shard, membership, replies, clock, new ReaderPool());
    }

    /** Creates the broker with the given reader threads, which perform reads that may hit the disk. */
    public Broker(Shard shard, Membership membership, CommittedReplies replies, EpochClock clock, Readers readers) {
        this(shard, membership, replies, clock, readers, new Authentication(shard.catalog()::table, clock));
    }

    /** Creates the broker for one shard of a multi-shard cluster. All shards share the same users. */
    public Broker(
            Shard shard,
            Membership membership,
            CommittedReplies replies,
            EpochClock clock,
            Readers threads,
            Authentication authentication) {
        this.readers = new CountedReaders(threads, shard.memory().limits(), "");
        this.shard = shard;
        this.followerReads =
                new FollowerReads(shard::timeMs, () -> shard.reader().endPosition());
        this.membership = membership;
        membership.chargeTo(shard.memory());
        this.replies = replies;
        this.clock = clock;
        this.pageCache = new PageCache(shard.reader()::endPosition, readers);
        shard.leases().setRecencyTest(pageCache::mayHold);
        this.authentication = authentication;
        shard.chargeTo(authentication.quotas());
        this.traffic = new Traffic(shard::timeMs);
        this.throttles = new GroupThrottles(shard::timeMs);
        this.transactionChecks = new TransactionCheckRouter(
                shard.reader(),
                membership,
                authentication.authorizer(),
                readers,
                shard::timeMs,
                shard.memory().limits().get(LimitKind.TRANSACTION_CHECKS));
        shard.transactions().setCheckHook(transactionChecks);
        membership.addProducerListener(transactionChecks::onProducerJoined);
        this.consumerInspector = new ConsumerInspector(membership, authentication.authorizer());
        this.queueOwnership = new QueueOwnership(shard, membership);
        membership.addDepartureListener(queueOwnership::onMemberLeft);
        this.locking = new QueueLocking(membership);
        var _ = shard.submit(locking.restore());
    }

    /**
     * Creates the channel through which the clients of an event loop submit commands to the shard.
     *
     * @param beforeWork run each time before the loop lets the shard process commands
     */
    public ClientLoop clientLoop(Executor loop, Runnable beforeWork) {
        return new ClientLoop(loop, replies, shard::enqueue, shard::wake, beforeWork);
    }

    /** Returns the committed topics, groups and settings. */
    public Catalog catalog() {
        return shard.catalog();
    }

    /** Returns the number of readable queues of the topic, including queues that are only being drained. */
    public int readableQueues(Topic topic) {
        return new ReadableQueues(shard.queues()).count(topic);
    }

    /** Returns the shard's monotonic time in epoch milliseconds, used for timeouts and rate limits. */
    public long timeMs() {
        return shard.timeMs();
    }

    /** Returns how far {@link #timeMs} is ahead of the wall clock. This is 0 unless the wall clock was set back. */
    public long timeAheadMs() {
        return shard.timeAheadMs();
    }

    /**
     * Returns why the shard is read-only until an operator accepts the detected corruption; null if it is writable.
     */
    public @Nullable String readOnlyReason() {
        return shard.readOnlyReason();
    }

    public ShardStats stats() {
        return shard.stats();
    }

    /** Sets the source of the replica state; called when this node is the leader of a replicated log. */
    public void setReplicas(Supplier<Replicas> newReplicas) {
        replicas = newReplicas;
    }

    public Replicas replicas() {
        return replicas.get();
    }

    /** Returns the capacity of the shard's command queue. */
    public int waitingCommandsMax() {
        return shard.mailboxCountMax();
    }

    public void setClusterAdmin(Cluster newCluster) {
        cluster = newCluster;
    }

    /** Returns the cluster admin interface; {@link Cluster#NONE} on a standalone server. */
    public Cluster cluster() {
        return cluster;
    }

    /** Returns the followers; empty on a standalone server. */
    public List<Follower> followers() {
        return replicas().followers();
    }

    public void setPeerShards(Supplier<List<PeerShard>> newPeerShards) {
        peerShards = newPeerShards;
        recentPeers = null;
    }

    /** Returns the cluster's other shards, ordered by number; empty if there is only one shard. */
    public List<PeerShard> peerShards() {
        return peerShards.get();
    }

    public void setPeerConsumption(PeerConsumption newPeerConsumption) {
        peerConsumption = newPeerConsumption;
    }

    public PeerConsumption peerConsumption() {
        PeerConsumption set = peerConsumption;
        return set == null ? PeerConsumption.NONE : set; // not a default, which every embedded queue would load
    }

    public void setArrivals(Arrivals newArrivals) {
        arrivals = newArrivals;
    }

    public Arrivals arrivals() {
        return Objects.requireNonNullElseGet(arrivals, Arrivals::never);
    }

    public void setLocalReplicas(Supplier<List<PeerShardReader>> newLocalReplicas) {
        localReplicas = newLocalReplicas;
    }

    /** Returns this node's replicas of all other shards, ordered by number, including those not opened yet. */
    public List<PeerShardReader> localReplicas() {
        return localReplicas.get();
    }

    /**
     * Returns the metadata shard, which holds cluster-wide state such as users; empty if this is the metadata shard.
     */
    public Optional<PeerShard> metadataShard() {
        return peerShards.get().stream().filter(shard -> shard.number() == 0).findFirst();
    }

    /** Returns the one number that none of the other shards has. */
    public int shardNumber() {
        return shardNumber(peerShards());
    }

    private static int shardNumber(List<PeerShard> peers) {
        int number = 0;
        while (number < peers.size() && peers.get(number).number() == number) {
            number++;
        }
        return number;
    }

    /** Returns the members that the group coordinator has admitted, as this node knows them. */
    public CoordinatedMembers coordinatedMembers() {
        return new CoordinatedMembers(metadataShard().map(PeerShard::catalog).orElseGet(this::catalog));
    }

    /** Returns a topic's partition map, as this node knows it. */
    public PartitionMap partitionMap(String topic) {
        List<PeerShard> peers = peerShards();
        boolean isMetadataShard = peers.isEmpty() || peers.get(0).number() != 0;
        return (isMetadataShard ? catalog() : peers.get(0).catalog()).partitionMap(topic, peers.size() + 1, catalog());
    }

    /** Returns whether an application's topic has all its partitions in other shards, as far as this node knows. */
    public boolean isOutsidePartitionMap(String name) {
        Topic own = catalog().topic(name);
        if (own != null && own.map() != null) {
            return own.partitionCount() == 0;
        }
        List<PeerShard> peers = recentPeerShards();
        if (peers.isEmpty() || peers.get(0).number() != 0 || Names.isInternalTopic(name)) {
            return false;
        }
        Catalog metadata = peers.get(0).catalog();
        Topic topic = metadata.topic(name);
        PartitionMap map = topic == null ? null : metadata.storedPartitionMap(topic);
        return map != null && !map.hasShard(shardNumber(peers));
    }

    /** Caches {@link #peerShards} for the send path, because a cluster rebuilds that list on each call. */
    public List<PeerShard> recentPeerShards() {
        RecentPeers recent = recentPeers;
        long second = shard.timeMs() / 1_000;
        if (recent == null || recent.second != second) {
            recent = new RecentPeers(second, peerShards());
            recentPeers = recent;
        }
        return recent.peers;
    }

    private record RecentPeers(long second, List<PeerShard> peers) {}

    public ShardSpace space() {
        return shard.space();
    }

    public DiskUse diskUse() {
        DiskSpace disk = shard.diskSpace();
        return new DiskUse(disk.totalBytes(), disk.usableBytes());
    }

    /** Returns the shard. Protocol adapters must not use it. */
    public Shard shard() {
        return shard;
    }

    /** Returns the account that client memory is charged to. */
    public MemoryAccount memory() {
        return shard.memory();
    }

    /** Registers a watch. It is notified of each commit to its queues until the watch is closed. */
    public void watch(QueueWatch watch) {
        shard.watch(watch);
    }

    public Membership membership() {
        return membership;
    }

    public CommittedReplies replies() {
        return replies;
    }

    /** Returns the wall clock, which may jump backwards. Use {@link Shard#timeMs} for timeouts and rate limits. */
    public EpochClock clock() {
        return clock;
    }

    public Readers readers() {
        return readers;
    }

    public PageCache pageCache() {
        return pageCache;
    }

    public WriteSwitch writes() {
        return writes;
    }

    public Traffic traffic() {
        return traffic;
    }

    public QuietGroups quietGroups() {
        return quietGroups;
    }

    public GroupThrottles throttles() {
        return throttles;
    }

    public FollowerReads followerReads() {
        return followerReads;
    }

    public TransactionCheckRouter transactionChecks() {
        return transactionChecks;
    }

    public ConsumerInspector consumerInspector() {
        return consumerInspector;
    }

    public QueueOwnership queueOwnership() {
        return queueOwnership;
    }

    public QueueLocking locking() {
        return locking;
    }

    public Authentication authentication() {
        return authentication;
    }

    /** Returns the check that every outgoing message must pass. */
    public Authorizer authorizer() {
        return authentication.authorizer();
    }

    /**
     * Reads a message by the log position that is encoded in its message id, even if the message has since been copied
     * to another position. Call on a reader thread.
     *
     * @return false if the message no longer exists
     */
    public boolean readMessage(long position, RecordSink sink, ReadScratch scratch) {
        return FormerPosition.read(shard.reader(), shard.keys(), catalog(), position, sink, scratch);
    }

    /** Removes expired queue locks and members whose heartbeat timed out. */
    public void removeExpired() {
        membership.removeExpired();
        if (membership.locks().hasExpired()) {
            boolean unusedSubmitted = shard.submit(locking.removeExpired());
        }
    }

    /** Submits the command, dropping it if the shard is busy. For commands that are repeated soon anyway. */
    public void submitQuietly(Command command) {
        var _ = shard.enqueue(command);
    }

    /**
     * Stops delivery by lease, and waits up to two seconds until pending responses have been dispatched. Call before
     * closing connections: messages in a lost response would stay invisible for the whole lease.
     */
    public void stopDelivery() {
        // The shard dispatches responses at the end of a batch, so all have been sent once the second command
        // completes.
        for (int round = 0; round < 2; round++) {
            var stopped = new CountDownLatch(1);
            boolean submitted = shard.submit(shard.leases().stopDelivery(new Outcome<>() {
                @Override
                public void onCommitted(Boolean result) {
                    stopped.countDown();
                }

                @Override
                public void onRejected(ErrorCode errorCode, String detail) {
                    stopped.countDown();
                }
            }));
            if (!submitted || !awaitStop(stopped)) {
                return;
            }
        }
    }

    private static boolean awaitStop(CountDownLatch latch) {
        try {
            return latch.await(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops the reader threads. Close the protocol adapters first. */
    @Override
    public void close() {
        readers.close();
    }
}

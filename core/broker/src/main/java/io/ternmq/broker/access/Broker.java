package io.ternmq.broker.access;

import io.ternmq.broker.Shard;
import io.ternmq.broker.ShardFigures;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.FormerPosition;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.delivery.ReadableQueues;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.memory.MemoryAccount;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.tail.QueueWatch;
import io.ternmq.broker.traffic.GroupThrottles;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.log.DiskSpace;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.RecordSink;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** A shard with everything that the ways in share. Thread-safe; closing it does not close the shard. */
public final class Broker implements AutoCloseable {
    private static final long STOP_MS_MAX = 1_000;

    private final Shard shard;
    private final Membership membership;
    private final CommittedReplies replies;
    private final EpochClock clock;
    private final Readers readers;
    private final PageCache pageCache;
    private final WriteSwitch writes = new WriteSwitch();
    private final Traffic traffic;
    private final GroupThrottles throttles;
    private final ProducerQuestions questions;
    private final ConsumerQuestions consumerQuestions;
    private final QueueTurns turns;
    private final QueueLocking locking;
    private final Authentication authentication;
    private final TextRequests textRequests = new TextRequests();
    private volatile Supplier<Replicas> replicas = () -> Replicas.NONE;
    private volatile Cluster cluster = Cluster.NONE;
    private volatile Supplier<List<OtherShard>> otherShards = List::of;
    private volatile List<ShardCopy> copies = List.of();

    /**
     * From now on the shard's questions to producers go through here, and it hears of members that leave.
     *
     * @param replies what the shard's listener hands over at the end of each batch
     * @param clock wall-clock milliseconds
     */
    public Broker(Shard shard, Membership membership, CommittedReplies replies, EpochClock clock) {
        this(shard, membership, replies, clock, new ReaderPool());
    }

    /**
     * The same with threads that somebody else has; parameters as above.
     *
     * @param readers read what may not be in memory
     */
    public Broker(Shard shard, Membership membership, CommittedReplies replies, EpochClock clock, Readers readers) {
        this.readers = readers;
        this.shard = shard;
        this.membership = membership;
        membership.chargeTo(shard.memory());
        this.replies = replies;
        this.clock = clock;
        this.pageCache = new PageCache(shard.reader()::endPosition, readers);
        shard.leases().recentBy(pageCache::mayHold);
        this.authentication = new Authentication(shard.catalog(), clock);
        this.traffic = new Traffic(shard::timeMs);
        this.throttles = new GroupThrottles(shard::timeMs);
        this.questions =
                new ProducerQuestions(shard.reader(), membership, authentication.authorizer(), readers, shard::timeMs);
        shard.transactions().askThrough(questions);
        this.consumerQuestions = new ConsumerQuestions(membership, authentication.authorizer());
        this.turns = new QueueTurns(shard, membership);
        membership.whenConsumerLeft(turns::left);
        this.locking = new QueueLocking(membership.locks());
        boolean unused = shard.submit(locking.restore());
    }

    /**
     * Lets the clients of an event loop ask the shard.
     *
     * @param beforeWork what the loop itself has to do each time before the shard works
     */
    public ClientLoop clientLoop(Executor loop, Runnable beforeWork) {
        return new ClientLoop(loop, replies, shard::enqueue, shard::work, beforeWork);
    }

    /** @return the committed topics, groups and settings */
    public Catalog catalog() {
        return shard.catalog();
    }

    /** @return how many queues of the topic consumers read, those included that are only drained */
    public int readableQueues(Topic topic) {
        return new ReadableQueues(shard.queues()).count(topic);
    }

    /** @return what waits and rates go by, in milliseconds since 1970 */
    public long timeMs() {
        return shard.timeMs();
    }

    /** @return by how much {@link #timeMs} is ahead of the clock, which was set back; 0 when it is not */
    public long timeAheadMs() {
        return shard.timeAheadMs();
    }

    /** @return why nothing is written until an operator accepts the damage that was found; null when all is well */
    public @Nullable String readOnlyReason() {
        return shard.readOnlyReason();
    }

    /** @return the log and what clients do with it */
    public ShardFigures figures() {
        return shard.figures();
    }

    /** This one leads, and others have its log, too. */
    public void leads(Supplier<Replicas> newReplicas) {
        replicas = newReplicas;
    }

    /** @return the cluster that this server leads, if there is one */
    public Replicas replicas() {
        return replicas.get();
    }

    /** @return how many commands may wait for the shard */
    public int waitingCommandsMax() {
        return shard.mailboxCountMax();
    }

    /** Operators steer the cluster through this. */
    public void steers(Cluster newCluster) {
        cluster = newCluster;
    }

    /** @return the cluster for its operators; {@link Cluster#NONE} for a server on its own */
    public Cluster cluster() {
        return cluster;
    }

    /** @return other nodes that have the log; none where there is no cluster */
    public List<Follower> followers() {
        return replicas().followers();
    }

    /** The cluster has more shards than this one. */
    public void besides(Supplier<List<OtherShard>> newOtherShards) {
        otherShards = newOtherShards;
    }

    /** @return the cluster's other shards, by number; none as a rule */
    public List<OtherShard> otherShards() {
        return otherShards.get();
    }

    /** This node has copies of the cluster's other shards. */
    public void reads(List<ShardCopy> newCopies) {
        copies = List.copyOf(newCopies);
    }

    /** @return this node's copies of all other shards, by number, also of those that it has not opened yet; none as a rule */
    public List<ShardCopy> copies() {
        return copies;
    }

    /** @return the shard that has what the cluster has only once, such as users; empty when it is this one */
    public Optional<OtherShard> firstShard() {
        return otherShards.get().stream().filter(shard -> shard.number() == 0).findFirst();
    }

    /** @return what the disk holds that messages are kept on */
    public DiskUse diskUse() {
        DiskSpace disk = shard.diskSpace();
        return new DiskUse(disk.totalBytes(), disk.usableBytes());
    }

    /** @return where messages are kept; not for ways in */
    public Shard shard() {
        return shard;
    }

    /** @return the account that clients' memory is charged to */
    public MemoryAccount memory() {
        return shard.memory();
    }

    /** From now on the watch hears of committed messages in its queues, until it is closed. */
    public void watch(QueueWatch watch) {
        shard.watch(watch);
    }

    /** @return who is there */
    public Membership membership() {
        return membership;
    }

    /** @return what the shard finishes, by batch */
    public CommittedReplies replies() {
        return replies;
    }

    /** @return the clock, which may be set back; {@link Shard#timeMs} is what waits and rates go by */
    public EpochClock clock() {
        return clock;
    }

    /** @return threads for reads that may wait for the disk */
    public Readers readers() {
        return readers;
    }

    /** @return which reads need not go to them */
    public PageCache pageCache() {
        return pageCache;
    }

    /** @return whether routes offer topics for writing */
    public WriteSwitch writes() {
        return writes;
    }

    /** @return counts what goes in and out */
    public Traffic traffic() {
        return traffic;
    }

    /** @return hold groups to their rates */
    public GroupThrottles throttles() {
        return throttles;
    }

    /** @return asks producers, each in its protocol */
    public ProducerQuestions questions() {
        return questions;
    }

    /** @return asks consumers, each in its protocol */
    public ConsumerQuestions consumerQuestions() {
        return consumerQuestions;
    }

    /** @return which members may read which queues by offset */
    public QueueTurns turns() {
        return turns;
    }

    /** @return locks queues for those who consume them in order */
    public QueueLocking locking() {
        return locking;
    }

    /** @return says who clients are */
    public Authentication authentication() {
        return authentication;
    }

    /** Returns the check that every outgoing message must pass. */
    public Authorizer authorizer() {
        return authentication.authorizer();
    }

    /** @return what operators ask in named texts */
    public TextRequests textRequests() {
        return textRequests;
    }

    /**
     * Reads the message whose id names a position, also where it was moved since. On a reader thread.
     *
     * @return false when there is none any more
     */
    public boolean readMessage(long position, RecordSink sink, ReadScratch scratch) {
        return FormerPosition.read(shard.reader(), shard.keys(), position, sink, scratch);
    }

    /** Removes members that were silent too long, and locks that nobody renews. */
    public void removeSilent() {
        int unusedCount = membership.removeSilent();
        if (membership.locks().hasExpired()) {
            boolean unusedAnswer = shard.submit(locking.removeExpired());
        }
    }

    /** Hands the command to the shard; where the shard is busy it is dropped. For what will be said again soon. */
    public void submitQuietly(Command command) {
        boolean unused = shard.enqueue(command);
    }

    /**
     * Has nothing handed out by lease any more, and returns when what was is on its way to its clients, or a second later. Before connections
     * are closed: who loses an answer has its messages kept from everybody as long as a lease.
     */
    public void stopHandingOut() {
        for (int round = 0; round < 2; round++) { // answers leave at the end of a round, so all have by the second one
            var stopped = new CountDownLatch(1);
            boolean submitted = shard.submit(shard.leases().stopHandingOut(new Outcome<>() {
                @Override
                public void committed(Boolean result) {
                    stopped.countDown();
                }

                @Override
                public void refused(Refusal refusal, String detail) {
                    stopped.countDown();
                }
            }));
            if (!submitted || !isSoon(stopped)) {
                return;
            }
        }
    }

    private static boolean isSoon(CountDownLatch latch) {
        try {
            return latch.await(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Ends the threads that read. The ways in are closed before. */
    @Override
    public void close() {
        readers.close();
    }
}

package io.ternmq.pubsub;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.admin.AdminThreads;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.state.RetentionHold;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The services of the metadata shard's leader for one publish/subscribe adapter. Confined to one event loop, unless a
 * method says otherwise.
 */
public final class PubSub implements AutoCloseable {
    private static final int CHECK_THREADS = 2;
    private static final int CHECKS_WAITING_MAX = 4_096;
    private static final long IDLE_S = 10;

    private final PubSubContext context;
    private final AdminThreads logins;

    /** Not the reader threads, because a hung disk can hold all of those. */
    private final ThreadPoolExecutor checks = new ThreadPoolExecutor(
            CHECK_THREADS,
            CHECK_THREADS,
            IDLE_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(CHECKS_WAITING_MAX),
            PubSub::newCheckThread,
            new ThreadPoolExecutor.CallerRunsPolicy());

    private final StateStore state;
    private final TopicDirectory topics;
    private final TopicMapping mapping;
    private final HomeLinks links;
    private final Publisher publisher;
    private final MessageLocator locator;
    private final GroupStarts groupStarts;
    private final MemoryLimit received;
    private final Presence presence;
    private final MqttAccess access;

    /**
     * Call on the event loop.
     *
     */
    public PubSub(Messaging messaging, LocalShard metadata, ScheduledExecutorService loop, TopicRules rules) {
        this.logins =
                AdminThreads.forLogins("tern-mqtt-login", metadata.memory().limits());
        this.access = new MqttAccess(metadata.broker().authentication());
        this.context = new PubSubContext(messaging, metadata, loop);
        this.state = new StateStore(context);
        this.topics = new TopicDirectory(context.catalog());
        this.mapping = new TopicMapping(context, state, rules);
        this.links = new HomeLinks(context, state);
        this.publisher = new Publisher(context, links);
        this.groupStarts = new GroupStarts(context, state, links.all());
        this.received = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE, context.account());
        this.locator = new MessageLocator(context);
        this.presence = new Presence(metadata.broker().membership());
        checks.allowCoreThreadTimeOut(true);
    }

    private static Thread newCheckThread(Runnable work) {
        var thread = new Thread(work, "tern-mqtt-check");
        thread.setDaemon(true);
        return thread;
    }

    /** Registers the requests that let the node with the MQTT sessions access the shards led by this node. */
    public static void register(Messaging messaging) {
        Node node = messaging.node();
        node.register(ReadHomeRows.class, StartGroup.class, ReadLog.class);
        node.serve(new PerShard<>(shard -> new HomeShard(messaging, shard)), OpenHome.class, WriteHome.class);
    }

    /**
     * Returns whether the metadata shard has any MQTT state, in which case sessions or retained messages may exist.
     * Thread-safe.
     */
    public static boolean hasState(LocalShard metadata) {
        return StateStore.hasRows(metadata.broker().catalog());
    }

    /** Creates this adapter's tailer. Call only once. */
    public <M extends TailedMessage> LogTailers<M> tail(TailedMessage.Decoder<M> decoder, TailListener<M> listener) {
        return new LogTailers<>(context, state, mapping.commonTopics(), groupStarts, links, decoder, listener);
    }

    /** Thread-safe. */
    public LogTailers.KeptFilters newKeptFilters() {
        return new LogTailers.KeptFilters(context.catalog());
    }

    public StateStore state() {
        return state;
    }

    public TopicDirectory topics() {
        return topics;
    }

    public TopicMapping mapping() {
        return mapping;
    }

    public Publisher publisher() {
        return publisher;
    }

    public GroupStarts groupStarts() {
        return groupStarts;
    }

    public MessageLocator locator() {
        return locator;
    }

    public MqttAccess access() {
        return access;
    }

    public Presence presence() {
        return presence;
    }

    /**
     * Returns the server's own caller, which has all permissions. Code that uses it on behalf of a client must check
     * that client's permissions first.
     */
    public Caller caller() {
        return context;
    }

    public ReceivingCaller newReceiver() {
        return new ReceivingCaller(context, received.newShare());
    }

    /** Returns the number of messages that the metadata shard holds in applications' topics. Visits every queue. */
    public long storedMessages() {
        QueueIndex queues = context.broker().shard().queues();
        long count = 0;
        for (Topic topic : context.catalog().topics()) {
            int queueCount = MqttRecords.isForApplications(topic.name()) ? topic.queueCount() : 0;
            for (int queueId = 0; queueId < queueCount; queueId++) {
                count += queues.maxOffset(topic.queueNo(queueId)) - queues.minOffset(topic.queueNo(queueId));
            }
        }
        return count;
    }

    public long storedBytes() {
        ShardStats stats = context.broker().stats();
        return stats.logBytes();
    }

    /** Returns the size of the largest payload that the log takes at its settings and feature level. */
    public int payloadBytesMax() {
        return context.broker().shard().limits().bodyBytesMax();
    }

    public MemoryAccount memory() {
        return context.account();
    }

    public DiscardCounts discards() {
        return context.broker().shard().discards();
    }

    /** Returns the problems of this node. */
    public ProblemList problems() {
        return context.shard().node().problems();
    }

    /** Returns when a message or session really expires, which is later if it was restored from a backup. */
    public long expiresMs(long storedMs, long expiresMs) {
        return RetentionHold.expiresMs(context.catalog(), storedMs, expiresMs);
    }

    /** Returns the shard's time in epoch milliseconds, which all timeouts use. */
    public long nowMs() {
        return context.nowMs();
    }

    /** Runs the step after the delay, unless this has been closed by then. */
    public void later(long delayMs, Runnable step) {
        context.later(delayMs, step);
    }

    /**
     * Runs slow work that needs no disk on another thread, or on this one if too much is queued. The work returns a
     * follow-up task, which then runs on the event loop.
     */
    public void offload(Supplier<Runnable> work) {
        checks.execute(() -> context.callerLoop().execute(work.get()));
    }

    /** Like {@link #offload}, for a password hash, which would hold up the other logins. */
    public void offloadLogin(Supplier<Runnable> work) {
        var _ = logins.submit(work).thenAccept(context.callerLoop()::execute);
    }

    @Override
    public void close() {
        logins.close();
        checks.shutdown();
        context.close();
    }
}

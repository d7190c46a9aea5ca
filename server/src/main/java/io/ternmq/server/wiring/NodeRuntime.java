package io.ternmq.server.wiring;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ReaderPool;
import io.ternmq.broker.core.ShardReaders;
import io.ternmq.broker.member.MemberMemory;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.rpc.RpcServer;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.NioListener;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.server.diagnostics.NodeInspector;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.NodePlan;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.web.Bcrypt;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads, memory and services that the shards of a node share. */
public final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    /** The maximum number of event loops. It is limited because each loop has its own arena of direct memory. */
    private static final int LOOPS_MAX = 16;

    private final NodePlan plan;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final MemoryBudget budget;
    private final ReaderPool readers;
    private final EventLoops loops;
    private final NodeServices services;
    private final List<CallerLoop> rpcLoops;
    private final RpcServer rpc;
    private final NodeInspector inspector;

    public NodeRuntime(
            NodePlan plan,
            LiveSettings settings,
            ShardRouter router,
            SecretKeys keys,
            EpochClock clock,
            NanoClock nanoClock) {
        this.plan = plan;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.budget = plan.memory();
        var authentication =
                new Authentication(() -> router.metadata().catalog().table(), clock);
        authentication.configure(plan.access(), keys, new Bcrypt());
        authentication.nameCertificates(plan.logins().certificates());
        int loopCount = loopCount(Runtime.getRuntime().availableProcessors());
        this.readers = new ReaderPool(Math.max(2, loopCount / 2));
        this.loops = openLoops(loopCount);

        this.services = new NodeServices(
                new Node(router, authentication, budget.openForNode(clock), readers, clock), plan, settings, nanoClock);
        this.inspector = NodeInspector.ofServer(settings, clock, nanoClock);
        services.problems().watchFiles(inspector::problems);
        this.rpcLoops = loops.loops().stream()
                .map(loop -> new CallerLoop(loop, () -> {}))
                .toList();
        this.rpc = new RpcServer(services.node(), rpcLoops, plan.electionTimeoutMs());
        EventLoops.sleepLonger(loops.group());
    }

    /**
     * Returns the number of event loops. On a machine with more than two cores, about half of the cores are left for
     * the shard threads, the reader threads and the garbage collector.
     */
    static int loopCount(int cores) {
        return cores <= 2 ? cores : Math.min(LOOPS_MAX, Math.max(2, cores / 2));
    }

    private static EventLoops openLoops(int count) {
        var threads = new DefaultThreadFactory("tern-io");
        return Epoll.isAvailable()
                ? EventLoops.of(
                        new MultiThreadIoEventLoopGroup(count, threads, EpollIoHandler.newFactory()),
                        EpollServerSocketChannel::new)
                : EventLoops.of(
                        new MultiThreadIoEventLoopGroup(count, threads, NioIoHandler.newFactory()), NioListener::new);
    }

    public NodePlan plan() {
        return plan;
    }

    public Node node() {
        return services.node();
    }

    public NodeServices services() {
        return services;
    }

    /**
     * Returns the settings for a shard that this node starts to lead. They include the stored settings, so that
     * recovery does not enforce limits that have since been raised.
     *
     * @param firstShardLevel the level with which any other shard begins
     */
    public ShardSettings settingsToLead(int number, ShardLog log, FeatureLevel firstShardLevel) {
        LiveSettings settings = services.settings();
        if (number == 0) {
            settings.load(log.table());
            ShardSettings first = settings.limits().shard();
            if (log.log().endPosition() == 0 && !first.initialLevel().isAtLeast(FeatureLevel.OLDEST_SERVED)) {
                LOG.warn(
                        "feature.level is {}, but the new data gets level {}, which versions before 0.5 cannot open",
                        first.initialLevel().number(),
                        FeatureLevel.OLDEST_SERVED.number());
            }
            return first.withMemory(budget);
        }
        settings.refresh(node().router().metadata());
        return settings.limits().shard().withMemory(budget).withInitialLevel(firstShardLevel);
    }

    public EventLoops loops() {
        return loops;
    }

    public RpcServer rpc() {
        return rpc;
    }

    /** Returns the event loop that maintains this node's connection to the leader of the given shard. */
    public CallerLoop linkLoop(int shard) {
        return rpcLoops.get(shard % rpcLoops.size());
    }

    public NodeInspector inspector() {
        return inspector;
    }

    public MemoryBudget budget() {
        return budget;
    }

    public EpochClock clock() {
        return clock;
    }

    public NanoClock nanoClock() {
        return nanoClock;
    }

    Broker newBroker(Shard shard, CommittedReplies replies) {
        var membership = new Membership(nanoClock, plan.orderLockMs(), MemberMemory.DEFAULT);
        return new Broker(shard, membership, replies, clock, new ShardReaders(readers), node().authentication());
    }

    /** The caller must close the shards first. */
    @Override
    public void close() {
        services.close();
        loops.close();
        readers.close();
        node().memory().close();
    }
}

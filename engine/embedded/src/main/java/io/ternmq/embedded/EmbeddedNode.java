package io.ternmq.embedded;

import io.ternmq.ClosedException;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.backup.BackupSettings;
import io.ternmq.backup.ShardBackups;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.core.Readers;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.schedule.ShardScheduleStore;
import io.ternmq.node.AbandonedGroups;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.admin.local.AdminServices;
import io.ternmq.node.admin.local.AdminSettings;
import io.ternmq.node.admin.local.NodeSettings;
import io.ternmq.node.admin.local.ShardAlerts;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.schedule.ScheduleService;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Hosts an embedded queue as a node with one shard, so that it uses the same messaging and admin code as a server. The
 * node and its admin interface are each built on first use, so that a queue opens quickly. Thread-safe.
 */
public final class EmbeddedNode {

    private final Broker broker;
    private final EmbeddedTime time;
    private final EmbeddedShardAccess access;
    private final String instance;
    private final boolean isInMemory;
    private final long reserveBytes;
    private final BackupSettings backups;
    private final TemporaryGroups temporaryGroups;
    private final PerShard<ScheduleService> shardSchedules = new PerShard<>(this::openSchedules);
    private final PerShard<ShardBackups> shardBackups = new PerShard<>(this::openBackups);

    private volatile Function<LocalShard, ShardAlerts> alerts = AdminServices.NONE.alerts();
    private volatile Path directory;
    private volatile @Nullable Supplier<List<MetricsSnapshot.Family>> processMetrics;
    private volatile @Nullable ScheduleService schedules;
    private volatile @Nullable EmbeddedClient client;
    private @Nullable NodeAdmin admin;
    private boolean isMonitored;
    private boolean checksGroups;
    private boolean isClosed;

    /**
     * @param replies collects the replies that the shard completes
     * @param instance the application's client id
     * @param dataDirectory null for a queue in memory
     */
    EmbeddedNode(
            EmbeddedShardAccess access,
            CommittedReplies replies,
            Readers readers,
            EmbeddedTime time,
            String instance,
            @Nullable Path dataDirectory,
            EmbeddedSettings settings) {
        this.broker = new Broker(access.shard(), new Membership(time), replies, time.clock(), readers);
        broker.traffic().countSends(false);
        this.time = time;
        this.access = access;
        this.instance = instance;
        this.isInMemory = dataDirectory == null;
        this.reserveBytes = dataDirectory == null ? 0 : settings.reserveBytes();
        this.backups = settings.backups();
        this.temporaryGroups = settings.temporaryGroups();
        this.directory = dataDirectory == null ? Path.of("") : dataDirectory;
    }

    /** Returns the node of an embedded queue; empty for another engine. */
    public static Optional<EmbeddedNode> of(TernMQ queue) {
        return EngineMQ.engineOf(queue) instanceof EmbeddedEngine engine
                ? Optional.of(engine.node())
                : Optional.empty();
    }

    /** @throws ClosedException if the queue is closed */
    public Node node() {
        requireOpen();
        return messaging().node();
    }

    public Messaging messaging() {
        return client().messaging();
    }

    /** @throws ClosedException if the queue was closed before the first call */
    EmbeddedClient client() {
        EmbeddedClient known = client;
        return known == null ? startNode() : known;
    }

    private synchronized EmbeddedClient startNode() {
        EmbeddedClient started = client;
        if (started == null) {
            requireOpen();
            Node node = Node.standalone(
                    broker,
                    new ShardIdentity(
                            "", EmbeddedTopics.BROKER, "", EmbeddedClient.HOST, new CreationRules(true, true)));
            LocalShard shard = Objects.requireNonNull(node.router().metadata().local());
            var loop = CallerLoop.inline(
                    shard, ClientLoop.inline(broker.replies(), access::submitIfOpen), (delayMs, task) -> {
                        var _ = time.schedule(Duration.ofMillis(delayMs), task);
                    });
            started = new EmbeddedClient(instance, new Messaging(node), shard, loop);
            var _ = shard.client(started); // binds the client now, before several threads share it
            client = started;
        }
        return started;
    }

    EmbeddedGroupMembers newGroupMembers() {
        return new EmbeddedGroupMembers(broker.membership().pollers());
    }

    /** Counts the sends from now on. Only a console calls this, so other applications avoid the cost. */
    public void measureSends() {
        broker.traffic().countSends(true);
    }

    /** @throws ClosedException if the queue is closed */
    public synchronized NodeAdmin admin() {
        requireOpen();
        if (admin == null) {
            var settings = new AdminSettings(number -> directory, reserveBytes, false, false, 0, this::processMetrics);
            var services = new AdminServices(
                    shardSchedules::of, shardBackups::of, shard -> alerts.apply(shard), NodeSettings.NONE, null, null);
            admin = new NodeAdmin(node(), settings, services);
            checkGroups(); // an administrator, or a console's consumer, can create a group too
        }
        return admin;
    }

    /**
     * Starts recording the metric history, until the queue is closed. Only a console calls this, so other applications
     * avoid the cost.
     *
     * @param metricsOfProcess creates the process metrics, given the directory whose disk they measure
     * @return the data directory. For an in-memory queue, this is a temporary directory that is deleted on close
     */
    public synchronized Path monitor(Function<Path, Supplier<List<MetricsSnapshot.Family>>> metricsOfProcess) {
        LocalShard shard = shard();
        if (!isMonitored) {
            try {
                directory = isInMemory ? Files.createTempDirectory("ternmq-console") : directory;
            } catch (IOException e) {
                throw new UnavailableException("cannot create a temporary directory for the metric history: " + e, e);
            }
            isMonitored = true;
            processMetrics = metricsOfProcess.apply(directory);

            admin().recordHistory(shard);
        }
        return directory;
    }

    /** Makes the admin interface serve alerts. Only a console has them, because this module cannot send any. */
    public void serveAlerts(Function<LocalShard, ShardAlerts> alertsOfShard) {
        alerts = alertsOfShard;
    }

    LocalShard shard() {
        requireOpen();
        return client().shard();
    }

    private synchronized void requireOpen() {
        if (isClosed) {
            throw new ClosedException("the queue is closed");
        }
    }

    private List<MetricsSnapshot.Family> processMetrics() {
        Supplier<List<MetricsSnapshot.Family>> measured = processMetrics;
        return measured == null ? List.of() : measured.get();
    }

    /** Opens the schedule service. Unlike on a server, it uses the queue's clock, which a test may advance. */
    private ScheduleService openSchedules(LocalShard shard) {
        var opened = ShardScheduleStore.service(
                broker,
                shard.identity().produceOptions(),
                (delayMs, call) -> time.schedule(Duration.ofMillis(delayMs), call)::cancel);
        schedules = opened;
        return opened;
    }

    private ShardBackups openBackups(LocalShard shard) {
        return new ShardBackups(shard, backups, () -> admin().as(AdminCaller.OWNER));
    }

    /** Only a queue that has a temporary group pays for the thread that deletes it. */
    void onGroup(String name) {
        if (temporaryGroups.isGenerated(name)) {
            checkGroups();
        }
    }

    private synchronized void checkGroups() {
        if (!checksGroups && !isClosed) {
            checksGroups = true;
            AbandonedGroups.start(shard(), temporaryGroups);
        }
    }

    /** Resumes the stored schedules, the backup schedule and the checks of temporary groups, if there are any. */
    void startSchedules() {
        broker.catalog().groups().forEach(group -> onGroup(group.name()));
        if (backups.intervalMs() > 0) {
            shardBackups.of(shard()).schedule(shard().clock().time());
        }
        if (!broker.catalog().table().ids(StateKind.SCHEDULE).isEmpty()) {
            shardSchedules.of(shard()).start();
        }
    }

    /** Blocks until the schedules have sent all due messages. */
    void awaitSchedules() {
        ScheduleService open = schedules;
        if (open != null) {
            open.awaitIdle();
        }
    }

    void close() {
        NodeAdmin open;
        boolean hasTemporaryDirectory;
        synchronized (this) {
            isClosed = true;
            open = admin;
            hasTemporaryDirectory = isInMemory && isMonitored;
        }
        if (open != null) {
            open.close();
        }
        EmbeddedClient started = client;
        if (started != null) {
            started.messaging().node().close();
        }
        if (hasTemporaryDirectory) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            } catch (IOException | UncheckedIOException e) {
                LoggerFactory.getLogger(EmbeddedNode.class).warn("Failed to delete {}: {}", directory, e.toString());
            }
        }
    }
}

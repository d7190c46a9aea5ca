package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogPin;
import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.TestBatches;
import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.admin.local.AdminServices;
import io.ternmq.node.admin.local.AdminSettings;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A node with small segments and a clock that the test moves. Each change adds a setting and an audit message. */
final class BackedUpNode implements AutoCloseable {
    static final String NAMESPACE = "test";

    final Shard shard;
    final ServerAdmin admin;

    private final AtomicLong clock;
    private final CommitLog log;
    private final Broker broker;
    private final Node node;
    private final NodeAdmin nodeAdmin;

    /** Makes the disk seem so large that its free space is a negligible part. */
    volatile boolean isDiskShort;

    BackedUpNode(Path data, AtomicLong clock, long retentionBytes) throws IOException {
        this(data, clock, new LogSettings.RetentionPolicy(Long.MAX_VALUE, retentionBytes), 7);
    }

    BackedUpNode(Path data, AtomicLong clock, LogSettings.RetentionPolicy retention, long logId) throws IOException {
        this.clock = clock;
        LogSettings logSettings = LogSettings.defaults()
                .withSizes(8 * 1024, 0, 4_096)
                .withSpace(retention, 0)
                .withCheckpoint(new LogSettings.CheckpointInterval(6 * 1024, Long.MAX_VALUE))
                .withScrub(0)
                .withNewLogId(logId);
        CommittedReplies replies = new CommittedReplies();
        ShardSettings settings = ShardSettings.of(logSettings, ShardSettings.Flush.ASYNC);
        ShardListener listener = new ShardListener() {
            @Override
            public void batchCompleted() {
                replies.flush();
            }
        };
        ShardLog opened =
                ShardLog.open(settings, onOwnDisk(DiskDirectory.open(data.resolve("shard-0"))), clock::get, listener);
        log = opened.log();
        shard = Shard.lead(settings, opened, clock::get, () -> TimeUnit.MILLISECONDS.toNanos(clock.get()), listener);
        shard.start();
        broker = new Broker(shard, new Membership(System::nanoTime), replies, clock::get);
        var host = HostAddress.of(new byte[] {127, 0, 0, 1}, 1);
        node = Node.standalone(
                broker, new ShardIdentity("c", "broker-a", host.toString(), host, new CreationRules(true, true)));
        var backups = new PerShard<>(led -> new ShardBackups(led, BackupSettings.NONE, this::owner));
        AdminServices none = AdminServices.NONE;
        nodeAdmin = new NodeAdmin(
                node,
                new AdminSettings(number -> data, 0, false, false, 10, List::of),
                new AdminServices(none.schedules(), backups::of, none.alerts(), none.settings(), null, null));
        admin = nodeAdmin.as(AdminCaller.OWNER);
    }

    private LogDirectory onOwnDisk(LogDirectory directory) {
        return (LogDirectory) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogDirectory.class}, (proxy, method, arguments) -> {
                    try {
                        Object result = isDiskShort && method.getName().equals("totalBytes")
                                ? Long.MAX_VALUE
                                : method.invoke(directory, arguments);
                        return result instanceof LogDirectory child ? onOwnDisk(child) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Returns whether a segment's file has the position. */
    boolean hasFileOf(long position) throws IOException {
        try (LogPin pin = log.pinEntries()) {
            return pin.extents().stream().anyMatch(extent -> extent.begin() <= position && position < extent.end());
        }
    }

    private ServerAdmin owner() {
        return admin;
    }

    /** Moves the clock far enough for retention to run, makes a change, and returns its time. */
    long put(String key) {
        long timeMs = clock.addAndGet(11_000);
        admin.keyValues().put(NAMESPACE, key, "x".repeat(300));
        return timeMs;
    }

    void put(String prefix, int count) {
        IntStream.range(0, count).forEach(i -> put(prefix + i));
    }

    /** Stores a compressed batch in a topic's first partition, and returns its position. */
    long sendBatch(String topic, int count) {
        return sendBatch(topic, count, AppendRule.NONE);
    }

    long sendBatch(String topic, int count, AppendRule rule) {
        var batch = TestBatches.whole(topic, 0, true, Collections.nCopies(count, new TestBatches.Item("k", "v", "")));
        var record = EncodedMessage.ofBatch(batch.buffer(), 0, batch.buffer().capacity(), batch.summary());
        var position = new CompletableFuture<Long>();
        var command = new AppendCommand(rule, shard.catalog().topic(topic).queueNo(0), record) {
            @Override
            protected void onCommitted() {
                position.complete(record.position());
            }

            @Override
            protected void onRejected(ErrorCode reason, String detail) {
                position.completeExceptionally(new AssertionError(detail));
            }
        };
        assertThat(shard.submit(command)).isTrue();
        return position.orTimeout(1, TimeUnit.MINUTES).join();
    }

    int readableCount(String topic) {
        try (var scratch = new ReadScratch()) {
            int queueNo = shard.catalog().topic(topic).queueNo(0);
            var limits = new ReadLimits(1_000, 1 << 20, 1_000);
            return log.reader()
                    .read(queueNo, 0, limits, TagFilter.ALL, (buffer, index, length, offset) -> true, scratch)
                    .count();
        }
    }

    /** Makes changes until retention has moved the log's start beyond the position. */
    void putUntilTrimmed(long position) {
        await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    put("filler-" + clock.get());
                    return shard.stats().startPosition() > position;
                });
    }

    /** Gives a checkpoint in progress the time to finish, which retention depends on. */
    void awaitCheckpoint() {
        await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> !log.isCheckpointing());
    }

    void change(Consumer<Decision> rule) {
        new ShardAccess(broker).change(rule);
    }

    PositionRanges deleted() {
        return log.deleted();
    }

    LocalShard local() {
        return node.router().metadata().local();
    }

    Set<String> keys() {
        return admin.keyValues().list(NAMESPACE).keySet();
    }

    BackupWriter.Result backUp(BackupStore store, int keep) throws IOException {
        return backUp(admin, store, keep);
    }

    BackupWriter.Result backUp(ServerAdmin source, BackupStore store, int keep) throws IOException {
        clock.incrementAndGet();
        return new BackupWriter(source, store, new BackupPacer(0, clock::get), progress -> {}).run(keep);
    }

    /** Returns the admin interface with a hook before each call. */
    ServerAdmin observed(Consumer<AdminCall> hook) {
        return observed(hook, List.of(this));
    }

    /** Like {@link #observed(Consumer)}, for a server whose shards are these nodes. */
    ServerAdmin observed(Consumer<AdminCall> hook, List<BackedUpNode> shards) {
        final class Observed extends ForwardingAdmin implements ServerAdmin {
            @Override
            protected Object invoke(AdminCall call) {
                hook.accept(call);
                return call.applyTo(admin);
            }

            @Override
            public Set<Capability> capabilities() {
                return admin.capabilities();
            }

            @Override
            public List<String> shards() {
                return IntStream.range(0, shards.size())
                        .mapToObj(Integer::toString)
                        .toList();
            }

            @Override
            public AdminAreas shard(String name) {
                return shards.get(Integer.parseInt(name)).observed(hook);
            }

            @Override
            public List<String> missingShards() {
                return List.of();
            }
        }
        return new Observed();
    }

    @Override
    public void close() {
        nodeAdmin.close();
        node.close();
        broker.close();
        shard.close();
    }
}

package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.node.Node;
import io.ternmq.node.ShardIdentity;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.memory.MemoryBudget;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.tls.ServerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

/** An MQTT server with a real shard in a folder, whose clock the test turns. It can be started again on the same folder and port. */
final class MqttFixture implements AutoCloseable {
    static final long START_MS = 1_700_000_000_000L;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;
    /** Little, so that a test can have messages deleted. */
    private static final LogSettings LOG = LogSettings.defaults()
            .withSizes(MIB, 0, MIB / 4)
            .withSpace(new LogSettings.RetentionPolicy(Long.MAX_VALUE, 4 * MIB), 0)
            .withCheckpoint(new LogSettings.CheckpointInterval(MIB, Long.MAX_VALUE));

    final TurnedClock clock = new TurnedClock(START_MS);
    private final Path folder;
    private final MqttConnectionLimits connections;
    private final SessionLimits limits;
    private final List<PeerShardReader> copies;
    private final MemoryBudget memory;
    private Shard shard;
    private Broker broker;
    private MqttServer server;

    MqttFixture(Path folder) {
        this(folder, MqttConnectionLimits.DEFAULT, SessionLimits.DEFAULT);
    }

    MqttFixture(Path folder, MqttConnectionLimits connections, SessionLimits limits) {
        this(folder, connections, limits, List.of());
    }

    /** @param copies of other shards of its cluster */
    MqttFixture(Path folder, MqttConnectionLimits connections, SessionLimits limits, List<PeerShardReader> copies) {
        this(folder, connections, limits, copies, MemoryBudget.ofHeap());
    }

    MqttFixture(
            Path folder,
            MqttConnectionLimits connections,
            SessionLimits limits,
            List<PeerShardReader> copies,
            MemoryBudget memory) {
        this.memory = memory;
        this.copies = copies;
        this.folder = folder;
        this.connections = connections;
        this.limits = limits;
        this.shard = open();
        this.broker = broker(shard);
        this.server = serve(0);
    }

    private final CommittedReplies replies = new CommittedReplies();
    private final AtomicBoolean isSlow = new AtomicBoolean();
    private final AtomicBoolean answersOnce = new AtomicBoolean();
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private final AtomicBoolean hasStopped = new AtomicBoolean();
    private volatile @Nullable ShardLog shardLog;

    private Shard open() {
        try {
            ShardSettings settings =
                    ShardSettings.of(LOG, ShardSettings.Flush.ASYNC).withMemory(memory);
            ShardListener listener = new ShardListener() {
                @Override
                public void batchCompleted() {
                    if (isFailing.getAndSet(false)) {
                        throw new IllegalStateException("the shard fails, as the test wants it");
                    }
                    if (!isSlow.get() || answersOnce.getAndSet(false)) {
                        replies.flush();
                    }
                }

                @Override
                public void shardStopped(Throwable cause) {
                    hasStopped.set(true);
                }
            };
            hasStopped.set(false);
            ShardLog log = ShardLog.open(settings, DiskDirectory.open(folder), clock, listener);
            shardLog = log;
            Shard opened = Shard.lead(settings, log, clock, clock, listener);
            opened.start();
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Broker broker(Shard opened) {
        var made = new Broker(opened, new Membership(clock), replies, clock);
        made.setLocalReplicas(copies);
        return made;
    }

    private MqttServer serve(int port) {
        var terms = new ProduceOptions(
                HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911)), "", true);
        return MqttServer.start(
                new MqttSettings(
                        "127.0.0.1",
                        List.of(port),
                        false,
                        terms,
                        new ServerTls(Optional.empty(), false),
                        connections,
                        limits),
                Node.standalone(
                                broker,
                                ShardIdentity.of("", "broker-a", "127.0.0.1", 10_911, new CreationRules(true, true)))
                        .router()
                        .metadata()
                        .local());
    }

    int port() {
        return server.ports().get(0);
    }

    String uri() {
        return "tcp://127.0.0.1:" + port();
    }

    Broker broker() {
        return broker;
    }

    /** @return this shard as one of the others in the cluster of another server */
    PeerShardReader asShard(int number, BooleanSupplier elsewhere) {
        return new FixtureCopy(number, elsewhere, () -> shardLog);
    }

    /** From now on what is stored is not answered, as by a slow disk, until {@link #answer} or {@link #answerAll}. */
    void storeSlowly() {
        isSlow.set(true);
    }

    /** Answers all that has been stored until now, and no more. */
    void answer() {
        answersOnce.set(true);
        nudge();
    }

    void answerAll() {
        isSlow.set(false);
        nudge();
    }

    /** The shard refuses everything from now on, as one that does not lead any more; the server is not closed yet. */
    void stopShard() {
        isFailing.set(true);
        nudge();
        await().atMost(PATIENCE).untilTrue(hasStopped);
    }

    /** Answers go out when something is stored. */
    private void nudge() {
        assertThat(shard.submit(StateCommands.putTopicIfAbsent(TopicConfig.of("nudge", 1), new Outcome<>() {
                    @Override
                    public void onCommitted(Topic result) {}

                    @Override
                    public void onRejected(ErrorCode errorCode, String detail) {}
                })))
                .isTrue();
    }

    /** Runs a command and waits until it is committed. */
    <T> void commit(Function<Outcome<T>, Command> command) {
        AtomicBoolean isCommitted = new AtomicBoolean();
        assertThat(shard.submit(command.apply(new Outcome<>() {
                    @Override
                    public void onCommitted(T result) {
                        isCommitted.set(true);
                    }

                    @Override
                    public void onRejected(ErrorCode errorCode, String detail) {}
                })))
                .isTrue();
        await().atMost(PATIENCE).untilTrue(isCommitted);
    }

    /** Has the log delete what it has stored until now. */
    void deleteAll() throws MqttException {
        CommitLog log = Objects.requireNonNull(shardLog).log();
        long end = log.committedPosition();
        try (var fills = TestClient.connect(uri(), "fills")) {
            await().atMost(PATIENCE).until(() -> {
                fills.publish("fill", "x".repeat(MIB), 1);
                clock.advance(10_000);
                return log.startPosition() >= end;
            });
        }
    }

    /** @return how many messages were stored in the topic; -1 when there is none of that name */
    long stored(String topic) {
        Topic known = broker.catalog().topic(topic);
        return known == null
                ? -1
                : IntStream.range(0, known.queueCount())
                        .mapToLong(queue -> shard.queues().maxOffset(known.queueNo(queue)))
                        .sum();
    }

    /** Has a group go on behind all that waits for it in the topic's first queue, as an operator does. */
    void skip(String group, String topic) {
        long end = shard.queues().maxOffset(broker.catalog().topic(topic).queueNo(0));
        assertThat(shard.submit(
                        StateCommands.resetOffsets(List.of(new CommittedOffset(group, topic, 0, end)), new Outcome<>() {
                            @Override
                            public void onCommitted(List<CommittedOffset> result) {}

                            @Override
                            public void onRejected(ErrorCode errorCode, String detail) {}
                        })))
                .isTrue();
    }

    /** @return what is kept of a client's session; empty when there is nothing */
    String session(String clientId) {
        String row = broker.catalog().setting(new SettingKey(SettingKey.MQTT, "session/" + clientId));
        return row == null ? "" : row;
    }

    /** @return how many messages of a kept session its client has finished with, as far as that is stored */
    long finished(String clientId) {
        String row = broker.catalog().setting(new SettingKey(SettingKey.MQTT, "flight/" + clientId));
        return row == null ? 0 : Long.parseLong(row.substring(0, row.indexOf(' ')));
    }

    void restart() {
        int port = server.ports().get(0);
        close();
        shard = open();
        broker = broker(shard);
        server = serve(port);
    }

    @Override
    public void close() {
        server.close();
        broker.close();
        shardLog = null;
        shard.close();
    }
}

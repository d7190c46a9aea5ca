package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.core.ReaderPool;
import io.ternmq.broker.core.ShardReaders;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.DelayedProgress;
import io.ternmq.mqtt.session.FleetSettings;
import io.ternmq.mqtt.session.MqttSessionStore;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.mqtt.session.StoredFlight;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardRouter;
import io.ternmq.node.admin.local.ShardMqtt;
import io.ternmq.node.gateway.Tunnels;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.pubsub.HomeRows;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.TopicRules;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.tls.ServerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

/** An MQTT server with a real shard in a folder, whose clock the test turns. It can be started again on the same folder and port. */
final class MqttFixture implements AutoCloseable {
    static final long START_MS = 1_700_000_000_000L;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int MIB = 1 << 20;

    /** Small enough to share a segment with the live messages, because a segment that is all live is never freed. */
    private static final int FILL_BYTES = MIB / 4;

    /** Little, so that a test can have messages deleted. */
    private static final LogSettings LOG = LogSettings.defaults()
            .withSizes(MIB, 0, MIB / 4)
            .withSpace(new LogSettings.RetentionPolicy(Long.MAX_VALUE, 4 * MIB), 0)
            .withCheckpoint(new LogSettings.CheckpointInterval(MIB, Long.MAX_VALUE));

    /** Limits with which offline sessions and retained messages leave the heap at once. */
    static final SessionLimits ON_DISK =
            new SessionLimits(7 * 86_400L, 100_000, 10_000, 1 << 20, 1_000, 10_000, MIB, 0);

    final TurnedClock clock = new TurnedClock(START_MS);
    final ReadCounter reads = new ReadCounter();

    /** From the next start on, it answers for the other nodes of a cluster. */
    @Nullable
    private final ShardMqtt administration = new ShardMqtt();
    /** What the shard auto-creates, from the next start on. */
    CreationRules creation = new CreationRules(true, true);

    private final Path folder;
    private final MqttConnectionLimits connections;
    private SessionLimits limits;
    private TopicRules topics = TopicRules.DEFAULT;
    private final List<FixturePeer> copies;
    private final MemoryBudget memory;
    private Shard shard;
    private volatile Broker broker;
    private ReaderPool readers;
    private @Nullable LocalShard asPeer;
    private @Nullable LocalShard led;
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private @Nullable MqttServer server;

    MqttFixture(Path folder) {
        this(folder, MqttConnectionLimits.DEFAULT, SessionLimits.DEFAULT);
    }

    MqttFixture(Path folder, MqttConnectionLimits connections, SessionLimits limits) {
        this(folder, connections, limits, List.of());
    }

    /** @param copies of other shards of its cluster */
    MqttFixture(Path folder, MqttConnectionLimits connections, SessionLimits limits, List<FixturePeer> copies) {
        this(folder, connections, limits, copies, MemoryBudget.ofHeap());
    }

    MqttFixture(
            Path folder,
            MqttConnectionLimits connections,
            SessionLimits limits,
            List<FixturePeer> copies,
            MemoryBudget memory) {
        this.memory = memory;
        this.copies = copies;
        this.folder = folder;
        this.connections = connections;
        this.limits = limits;
        this.shard = open();
        this.broker = broker(shard);
        this.server = serve(FreePorts.take());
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
            ShardLog log = ShardLog.open(settings, reads.of(DiskDirectory.open(folder)), clock, listener);
            shardLog = log;
            Shard opened = Shard.lead(settings, log, clock, clock, listener);
            opened.start();
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Broker broker(Shard opened) {
        readers = new ReaderPool();
        // As in a server: closing finishes accepted reads, whereas the pool alone would drop them without a response.
        var made = new Broker(opened, new Membership(clock), replies, clock, new ShardReaders(readers));
        List<PeerShardReader> replicas = List.copyOf(copies);
        made.setLocalReplicas(() -> replicas);
        return made;
    }

    private MqttServer serve(int port) {
        List<ShardHandle> handles = new ArrayList<>(List.of(ShardHandle.unreplicated(0, "broker-a")));
        copies.forEach(copy -> handles.add(copy.newHandle()));
        Node node = node(handles);
        led = lead(node, 0);
        var started = new MqttServer(
                new MqttSettings(
                        "127.0.0.1",
                        List.of(port),
                        false,
                        new ServerTls(Optional.empty(), false),
                        connections,
                        limits,
                        topics,
                        FleetSettings.DEFAULT),
                new Messaging(node),
                administration,
                null);
        started.serve(led);
        return started;
    }

    private Node node(List<ShardHandle> handles) {
        var node =
                new Node(new ShardRouter(handles), broker.authentication(), broker.memory(), broker.readers(), clock);
        Messaging.register(node);
        PubSub.register(new Messaging(node));
        Tunnels.register(node);
        nodes.add(node);
        return node;
    }

    private LocalShard lead(Node node, int number) {
        String name = node.router().shard(number).brokerName();
        return node.lead(number, broker, ShardIdentity.of("", name, "127.0.0.1", 10_911, creation));
    }

    /** Leaves only the shard running, also after a restart. */
    void stopServing() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Ends the leadership and begins another, with the same server. */
    void leadAgain() {
        LocalShard former = Objects.requireNonNull(led);
        Objects.requireNonNull(server).resign();
        former.close();
        led = lead(former.node(), 0);
        server.serve(led);
    }

    void startServing() {
        server = serve(FreePorts.take());
    }

    MqttAdmin admin() {
        return administration.admin();
    }

    int port() {
        return Objects.requireNonNull(server).ports().get(0);
    }

    void adopt(Channel channel) {
        Objects.requireNonNull(server).adopt(channel);
    }

    String uri() {
        return "tcp://127.0.0.1:" + port();
    }

    Broker broker() {
        return broker;
    }

    /** Returns this shard as one that another node of another server's cluster leads. */
    synchronized LocalShard asShard(int number) {
        if (asPeer == null) {
            Node node = node(IntStream.rangeClosed(0, number)
                    .mapToObj(each -> ShardHandle.unreplicated(each, "broker-a-shard-" + each))
                    .toList());

            asPeer = lead(node, number);
        }
        return asPeer;
    }

    /** Returns null while the log is closed. */
    @Nullable
    ShardLog shardLog() {
        return shardLog;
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

    void setWritable(String name, boolean isWritable) {
        TopicConfig old = Objects.requireNonNull(broker().catalog().topic(name)).config();
        int permission = Permission.READ | (isWritable ? Permission.WRITE : 0);
        this.<Topic>commit(outcome -> StateCommands.putTopic(
                new TopicConfig(name, old.readQueues(), old.writeQueues(), permission, old.ordered(), old.attributes()),
                outcome));
    }

    /** Has the log delete what it has stored until now. */
    void deleteAll() throws MqttException {
        CommitLog log = Objects.requireNonNull(shardLog).log();
        long end = log.committedPosition();
        try (var fills = TestClient.connect(uri(), "fills")) {
            await().atMost(PATIENCE).until(() -> {
                for (int bytes = 0; bytes < MIB; bytes += FILL_BYTES) {
                    fills.publish("fill", "x".repeat(FILL_BYTES), 1);
                }
                clock.advance(10_000);
                return log.startPosition() >= end;
            });
        }
    }

    /** Stores a message as another protocol does, which works while MQTT is not served. */
    void append(String topic, int bodyBytes, int sysFlag) {
        var host = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
        MessageFields fields = new MessageFields()
                .clear()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .sysFlag(sysFlag)
                .bornHost(host)
                .storeHost(host)
                .body(new UnsafeBuffer(new byte[bodyBytes]), 0, bodyBytes);
        var encoder = new MessageRecordEncoder();
        var buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, buffer, 0);
        int queueNo = Objects.requireNonNull(broker.catalog().topic(topic)).queueNo(0);
        this.<Boolean>commit(
                outcome -> new AppendCommand(queueNo, new EncodedMessage(buffer, 0, buffer.capacity(), 0)) {
                    @Override
                    protected void onCommitted() {
                        outcome.onCommitted(true);
                    }

                    @Override
                    protected void onRejected(ErrorCode reason, String detail) {}
                });
    }

    /** Like {@link #deleteAll}, while MQTT is not served. The topic {@code fill} must exist. */
    void deleteAllUnserved() {
        CommitLog log = Objects.requireNonNull(shardLog).log();
        long end = log.committedPosition();
        await().atMost(PATIENCE).until(() -> {
            append("fill", FILL_BYTES, 0);
            clock.advance(10_000);
            return log.startPosition() >= end;
        });
    }

    Map<DiscardReason, Long> discards() {
        return shard.discards().snapshot();
    }

    long firstOffset(String topic) {
        return shard.queues().minOffset(broker.catalog().topic(topic).queueNo(0));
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

    /** @return what is kept of a client's session; empty when there is nothing */
    String session(String clientId) {
        return row("session/" + clientId);
    }

    /** Returns a row of MQTT's state as the text of feature level 2; empty if there is none. */
    String row(String key) {
        StateId id = LegacyKeys.idOf(new SettingKey(LegacyKeys.MQTT, key));
        StateValue value = broker.catalog().table().value(id);
        if (value == null) {
            return "";
        }
        return Stream.<StateType<?>>of(
                        MqttSessionStore.SESSION,
                        MqttSessionStore.FLIGHT,
                        HomeRows.RETAINED,
                        DelayedProgress.ROW.type())
                .filter(type -> type.kind() == id.kind() && value.version() != StateValue.TEXT_VERSION)
                .findFirst()
                .map(type -> text(type, id, value))
                .orElseGet(value::describe);
    }

    private static <V> String text(StateType<V> type, StateId id, StateValue value) {
        return type.format(value.decode(new StateKey<>(type, id)));
    }

    /** Returns the keys that the rows of MQTT's state have at feature level 2. */
    List<String> rows(String prefix) {
        return EnumSet.range(StateKind.MQTT_SESSION, StateKind.MQTT_LEGACY_TOPIC_ID).stream()
                .flatMap(kind -> broker.catalog().table().ids(kind).stream())
                .map(id -> LegacyKeys.keyOf(id).key())
                .filter(key -> key.startsWith(prefix))
                .toList();
    }

    /** @return how many messages of a kept session its client has finished with, as far as that is stored */
    long finished(String clientId) {
        StoredFlight row = broker.catalog().table().get(MqttSessionStore.FLIGHT.key(clientId));
        return row == null ? 0 : row.low();
    }

    void restart(SessionLimits newLimits, TopicRules newTopics) {
        limits = newLimits;
        topics = newTopics;
        restart();
    }

    /** Waits until no row of MQTT's state has the prefix. */
    void awaitNoRows(String prefix) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> rows(prefix).isEmpty());
    }

    synchronized void restart() {
        int port = server == null ? 0 : port();
        close();
        asPeer = null;
        shard = open();
        broker = broker(shard);
        server = port == 0 ? null : serve(port);
    }

    @Override
    public void close() {
        stopServing();
        nodes.forEach(Node::close);
        nodes.clear();
        broker.close();
        readers.close();
        shardLog = null;
        shard.close();
        assertThat(reads.countOnEventLoop)
                .as("reads of files on the event loop")
                .hasValue(0);
    }
}

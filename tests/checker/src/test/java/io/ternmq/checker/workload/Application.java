package io.ternmq.checker.workload;

import static java.util.stream.Collectors.toCollection;

import io.ternmq.Message;
import io.ternmq.TernMQBuilder;
import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Client.Feature;
import io.ternmq.checker.client.Codec;
import io.ternmq.checker.client.GrpcClient;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.client.KcatClient;
import io.ternmq.checker.client.Login;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.MqttClient;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.client.RemotingClient;
import io.ternmq.checker.client.Rest;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.workload.Member.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process that runs the workloads until it is killed. The first application uses the Java API and Kafka's
 * transactions, and may be killed and restarted at any time. The second one shares its groups, and adds the other
 * protocols.
 */
public final class Application {
    private final Settings settings;
    private final Recorder recorder;
    private final Topics topics;
    private final TransactionWorkload transactions;
    private final Optional<Login> login;
    private final JavaClient java;
    private final String incarnation = Long.toString(Time.nowMicros() / 1_000, Character.MAX_RADIX);
    private final Map<Protocol, Client> clients = new EnumMap<>(Protocol.class);
    private final AtomicInteger actorCount = new AtomicInteger();

    /**
     * What an application connects to.
     *
     * @param number 1 or 2
     * @param directory for the history and the phases
     * @param address for the Java API
     * @param hosts for the other protocols
     * @param loadPercent scales the rate of every workload
     * @param outbox the URL of the outbox's database; empty for none
     * @param extendsTopics whether the topics grow into shards that are added
     */
    public record Settings(
            int number,
            Path directory,
            long seed,
            String address,
            List<String> hosts,
            Set<Workload> workloads,
            int loadPercent,
            String outbox,
            boolean extendsTopics) {

        public String name() {
            return "app" + number;
        }

        /** Returns the arguments of {@link Application#main}. */
        public List<String> arguments() {
            return List.of(
                    Integer.toString(number),
                    directory.toString(),
                    Long.toString(seed),
                    address,
                    String.join(",", hosts),
                    workloads.stream().map(Workload::name).collect(Collectors.joining(",")),
                    Integer.toString(loadPercent),
                    outbox,
                    Boolean.toString(extendsTopics));
        }

        static Settings parse(String[] arguments) {
            return new Settings(
                    Integer.parseInt(arguments[0]),
                    Path.of(arguments[1]),
                    Long.parseLong(arguments[2]),
                    arguments[3],
                    List.of(arguments[4].split(",", -1)),
                    Stream.of(arguments[5].split(",", -1))
                            .filter(name -> !name.isEmpty())
                            .map(Workload::valueOf)
                            .collect(toCollection(() -> EnumSet.noneOf(Workload.class))),
                    Integer.parseInt(arguments[6]),
                    arguments[7],
                    Boolean.parseBoolean(arguments[8]));
        }
    }

    private Application(Settings settings) throws IOException {
        this.settings = settings;
        recorder = new Recorder(settings.directory(), settings.name());
        topics = new Topics(settings.workloads());
        transactions = new TransactionWorkload(settings.name(), recorder);
        login = Login.load(settings.directory());
        java = new JavaClient(settings.address(), this::configure, login, transactions);
    }

    private void configure(TernMQBuilder builder) {
        engineSettings().forEach(builder::set);
        if (!settings.outbox().isEmpty()) {
            builder.outbox(settings.outbox()).set("outbox.beat", "2s");
        }
    }

    private Map<String, String> engineSettings() {
        if (settings.address().startsWith("file:")) {
            if (!has(Workload.COMPACTION)) {
                return Map.of("segment.size", "1MiB", "backup.grace", has(Workload.ARCHIVE) ? "5s" : "1h");
            }
            recorder.record(Operation.of(settings.name(), Type.SHORT_GRACE).value(1 << 20));
            return Map.of("segment.size", "1MiB", "retention.time", "2s", "retention.size", "1MiB");
        }
        return settings.address().startsWith("jdbc:") ? Map.of("beat", "2s") : Map.of();
    }

    private boolean has(Workload workload) {
        return settings.workloads().contains(workload);
    }

    public static void main(String[] arguments) throws IOException {
        // The libraries' threads count too: an exception that ends one is reported as an exit.
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            if (!isOfClosedPahoClient(failure)) {
                Runtime.getRuntime().halt(1);
            }
        });
        new Application(Settings.parse(arguments)).start();
    }

    /** Closing a Paho client clears fields that its threads still use while they shut the lost connection down. */
    private static boolean isOfClosedPahoClient(Throwable failure) {
        StackTraceElement[] frames = failure.getStackTrace();
        return failure instanceof NullPointerException
                && frames.length > 0
                && frames[0].getClassName().startsWith("org.eclipse.paho.");
    }

    private void start() {
        boolean isFirst = settings.number() == 1;
        var database = has(Workload.OUTBOX)
                ? new DatabaseWorkload(
                        settings.outbox().isEmpty() ? settings.address() : settings.outbox(),
                        java.api(),
                        !settings.outbox().isEmpty())
                : null;
        if (isFirst && !Phase.CREATED.hasBegun(settings.directory())) {
            // With several shards, each change takes about a second.
            boolean isServer = settings.address().startsWith("tern:");
            topics.create(actor("setup", java), java, isServer ? work -> new Thread(work).start() : Runnable::run);
            if (database != null) {
                Loop.untilDone("tables", database::createTables);
            }
            Phase.CREATED.begin(settings.directory());
        }
        await(Phase.CREATED);
        startCommon(Protocol.JAVA, java);
        settings.workloads().forEach(this::startInBoth);
        if (has(Workload.DELAYS) && has(Workload.CANCELLATIONS)) {
            startKeyedJobs();
        }
        if (database != null) {
            Member member =
                    member(Topics.group(DatabaseWorkload.BOOKED, Topics.PLAIN, Trait.FROM_EARLIEST, Trait.IDEMPOTENT));
            Loop.untilDone(member.group(), () -> database.book(member));
            repeat("outbox", java, 500, database::place);
        }
        if (isFirst) {
            startAdministrator("admin-java", java);
            settings.workloads().forEach(this::startInFirst);
        } else {
            Protocol.of(settings.workloads()).stream()
                    .filter(protocol -> protocol != Protocol.JAVA)
                    .forEach(this::start);
            settings.workloads().forEach(this::startInSecond);
        }
        recorder.record(Operation.of(settings.name(), Type.STARTED));
        if (settings.address().startsWith("file:")) {
            await(Phase.FINALIZING);
            Loop.untilDone("finalize", () -> java.api().admin().finalizeUpgrade());
        }
        if (isFirst) {
            await(Phase.READING);
            startFinalReads(database);
        }
        Time.letPass(Duration.ofDays(1)); // the consumers may have only daemon threads
    }

    private void await(Phase phase) {
        boolean _ = Time.await(Duration.ofDays(1), () -> phase.hasBegun(settings.directory()));
    }

    /** In a run with an upgrade, the application's library or the servers have no keyed jobs at first. */
    private void startKeyedJobs() {
        if (Stream.of(Message.class.getMethods())
                .anyMatch(method -> method.getName().equals("replacing"))) {
            Runnable start = () -> {
                var jobs = new JobWorkload(java);
                jobs.awaitSupport();
                repeat("keyed-jobs", java, 200, jobs::step);
            };
            new Thread(start, "keyed-jobs").start();
        }
    }

    private Rest rest() {
        return new Rest(Duration.ofSeconds(7), login);
    }

    private KcatClient kcat() {
        return new KcatClient(settings.hosts(), login, settings.directory(), Codec.inTurn(settings.seed()));
    }

    private KafkaClient kafka() {
        return new KafkaClient(settings.hosts(), login, Codec.inTurn(settings.seed()), settings.extendsTopics());
    }

    private synchronized Client client(Protocol protocol) {
        return clients.computeIfAbsent(protocol, this::connect);
    }

    private Client connect(Protocol protocol) {
        List<String> hosts = settings.hosts();
        return Loop.untilResult(protocol.name(), () -> switch (protocol) {
            case JAVA -> java;
            case REMOTING -> new RemotingClient(hosts, login, transactions);
            case GRPC ->
                new GrpcClient(
                        hosts,
                        login,
                        has(Workload.TRANSACTIONS) ? List.of(Topics.PLAIN, Topics.TRANSACTIONS) : List.of(Topics.PLAIN),
                        transactions);
            case HTTP -> new RestClient(rest(), hosts, 0);
            case MQTT -> new MqttClient(hosts, login);
            case KAFKA -> kafka();
        });
    }

    private void start(Protocol protocol) {
        List<String> hosts = settings.hosts();
        var rest = protocol == Protocol.HTTP ? rest() : null;
        Client client = client(protocol);
        startCommon(protocol, client);
        if (client instanceof KafkaClient kafka) {
            repeat("offsets", client, 500, new OffsetWorkload(kafka)::step);
        }
        if (client instanceof KafkaClient kafka && has(Workload.BULK)) {
            repeat(
                    "end-offsets",
                    client,
                    1_000,
                    actor -> actor.findEnd(Topics.BULK, () -> kafka.endOffset(Topics.BULK, actor.random)));
        }
        // Administrative changes arrive through every node, since each has its own view of the cluster.
        for (int i = 0; rest != null && i < Math.min(hosts.size(), 3); i++) {
            startAdministrator(protocol.name("admin") + i, new RestClient(rest, hosts, i));
        }
    }

    /** Starts the workloads that do not depend on the protocol. */
    private void startCommon(Protocol protocol, Client client) {
        subscribe(client, Topics.plain(protocol));
        repeat(protocol.name("plain"), client, 1_500, actor -> Senders.plain(actor, Topics.PLAIN));
        if (has(Workload.ORDERED)) {
            Group ordered = Topics.ordered(protocol);
            subscribe(client, ordered);
            repeat(protocol.name("ordered"), client, 700, actor -> Senders.ordered(actor, ordered.topic()));
        }
        if (has(Workload.DELAYS)) {
            repeat(
                    protocol.name("delayed"),
                    client,
                    1_500,
                    actor -> Senders.delayed(actor, has(Workload.CANCELLATIONS)));
        }
        Set<Feature> features = client.features();
        if (has(Workload.RETRIES) && features.contains(Feature.RETRIES)) {
            Group failing = Topics.failing(protocol);
            subscribe(client, failing);
            repeat(protocol.name("failing"), client, 2_500, actor -> Senders.failing(actor, failing.topic()));
        }
        if (has(Workload.TRANSACTIONS) && features.contains(Feature.TRANSACTIONS)) {
            repeat(protocol.name("transactions"), client, 1_200, transactions::step);
        }
        if (has(Workload.DEDUPLICATION) && features.contains(Feature.MESSAGE_IDS)) {
            repeat(protocol.name("deduplicated"), client, 1_500, Senders::deduplicated);
        }
        if (has(Workload.FILTERS) && features.contains(Feature.FILTERS)) {
            subscribe(client, Topics.filtered(protocol, Field.TAG, "paid"));
        }
    }

    private void startInBoth(Workload workload) {
        switch (workload) {
            case DELAYS -> consume(Topics.DELAYED);
            case TRANSACTIONS -> consume(Topics.TRANSACTIONS);
            case DEDUPLICATION -> consume(Topics.DEDUPLICATED);
            case BULK -> {
                repeat("bulk", java, 120, Senders::bulk);
                consume(Topics.BULK);
            }
            case RETENTION -> {
                repeat("until-consumed", java, 1_000, actor -> Senders.plain(actor, Topics.UNTIL_CONSUMED));
                consume(Topics.UNTIL_CONSUMED);
            }
            case PRIORITIES -> {
                repeat("prioritized", java, 700, Senders::prioritized);
                consume(Topics.PRIORITIZED);
            }
            case PARTITION_COUNTS -> {
                repeat("repartitioned", java, 400, actor -> Senders.ordered(actor, Topics.REPARTITIONED));
                subscribe(java, Topics.repartitioned());
            }
            case FILTERS -> {
                repeat("filtered", java, 500, actor -> Senders.plain(actor, Topics.FILTERED));
                subscribe(java, Topics.filtered(Protocol.JAVA, Field.REGION, "north"));
            }
            case COMPACTION ->
                repeat(
                        "compacted",
                        java,
                        settings.address().startsWith("file:") ? 40 : 200,
                        new CompactionWorkload(java)::step);
            case BATCH_HANDLERS -> startBatchHandler();
            case KAFKA_TRANSACTIONS -> startTransforming();
            case KAFKA_STREAMS -> startBank();
            case LANES -> startLanes();
            case FAIR_KEYS -> startFairKeys();
            case RECEIVERS -> startReceiver();
            case BROADCAST -> startBroadcast();
            default -> {}
        }
    }

    private void startInFirst(Workload workload) {
        switch (workload) {
            case RETENTION ->
                repeat("expiring", java, 1_000, actor -> {
                    Senders.plain(actor, Topics.EXPIRING);
                    boolean _ = actor.random.nextInt(4) == 0
                            && actor.read(Topics.EXPIRING, false, () -> java.read(Topics.EXPIRING));
                });
            case ARCHIVE -> {
                repeat("archive", java, 150, new ArchiveWorkload()::step);
                consume(Topics.ARCHIVE);
            }
            case PARTITION_COUNTS ->
                repeat(
                        "partition-count",
                        java,
                        8_000,
                        new PartitionCountWorkload(
                                java.api().admin(),
                                !settings.address().startsWith("tern:")
                                        ? Optional.empty()
                                        : Optional.of(new RestClient(rest(), settings.hosts(), 0)))::step);
            case RETRIES -> {
                Actor operator = actor("operator", java);
                Loop.forever("dead letters", () -> {
                    Time.letPass(Duration.ofSeconds(2));
                    topics.failingGroups().forEach(group -> DeadLetterWorkload.step(operator, java.api(), group));
                });
            }
            default -> {}
        }
    }

    private void startInSecond(Workload workload) {
        switch (workload) {
            case USERS -> {
                var admin = new RestClient(rest(), settings.hosts(), 0);
                repeat("users", admin, 700, new UserWorkload(admin, settings.address())::step);
            }
            case SHARE_GROUPS -> startShareGroup();
            case LIBRDKAFKA -> startLibrdkafka();
            case RECORD_BATCHES -> startRecordBatches();
            default -> {}
        }
    }

    private void consume(String topic) {
        subscribe(java, Topics.group(topic + "-consumer", topic, Trait.FROM_EARLIEST));
    }

    private void startBatchHandler() {
        Member member = member(Topics.batches());
        Loop.untilDone(member.group(), () -> java.subscribeToBatches(member));
        repeat("series", java, 2_000, Senders::series);
    }

    private void startTransforming() {
        var kafka = (KafkaClient) client(Protocol.KAFKA);
        var workload = new TransformWorkload(
                actor("transform", kafka), kafka, login, () -> Phase.DRAINING.hasBegun(settings.directory()));
        Loop.forever("transform", workload::step);
        startInputAndReaders(kafka, Topics.ORDERS, 4, Topics.FULFILLMENTS);
    }

    private void startBank() {
        var kafka = (KafkaClient) client(Protocol.KAFKA);
        new BankWorkload(actor("bank", kafka)).start(kafka);
        startInputAndReaders(kafka, Topics.TRANSFERS, 12, Topics.LEDGER);
    }

    private void startInputAndReaders(KafkaClient kafka, String input, int batchCount, String output) {
        if (settings.number() == 1) {
            consume(output);
            return;
        }
        Member reader = member(Topics.group(output + "-kafka", output, Trait.FROM_EARLIEST, Trait.OWN_OFFSETS));
        Loop.untilDone(reader.group(), () -> kafka.followCommitted(reader));
        repeat(
                input,
                kafka,
                700,
                actor -> actor.sendBatch(Stream.generate(() -> Outgoing.of(input, actor.payload(Payload.Plan.SUCCEED)))
                        .limit(batchCount)
                        .toList()));
    }

    private void startLanes() {
        Group group = Topics.group(Topics.LANES, Topics.LANES, Trait.FROM_EARLIEST);
        var canary = new Member(settings.name(), recorder, group, Duration.ZERO, Topics.LANE);
        Loop.untilDone(group.name(), () -> java.subscribe(canary));
        subscribe(java, group);
        repeat("lanes", java, 500, Senders::inLanes);
    }

    private void startReceiver() {
        Group receivers = Topics.group("plain-receiver", Topics.PLAIN, Trait.FROM_EARLIEST);
        var receiver = new Member(settings.name(), recorder, receivers, JavaClient.LEASE);
        Loop.untilDone(receivers.name(), () -> java.receive(receiver));
    }

    private void startFairKeys() {
        Group group = Topics.group(Topics.FAIR, Topics.FAIR, Trait.FROM_EARLIEST);
        var member = new Member(settings.name(), recorder, group, JavaClient.LEASE);
        new FairWorkload(actor("fair-receivers", java), java.api(), member).start();
        repeat("fair", java, 2_000, Senders::burst);
    }

    private void startBroadcast() {
        Member broadcast = member(
                Topics.group("broadcast-" + settings.name(), Topics.PLAIN, Trait.FROM_EARLIEST, Trait.OWN_OFFSETS));
        Path offsets = settings.directory().resolve(settings.name() + ".offsets");
        Loop.untilDone(broadcast.group(), () -> java.broadcast(broadcast, offsets));
    }

    private void startShareGroup() {
        KafkaClient kafka = kafka();
        for (int i = 0; i < 2; i++) {
            kafka.share(new Member(settings.name(), recorder, Topics.shared(), KafkaClient.SHARE_LEASE));
        }
        repeat("shared", kafka, 400, actor -> Senders.retried(actor, Topics.SHARED));
    }

    /** With its defaults, the consumer waits a minute for a lost response. */
    private void startLibrdkafka() {
        recorder.record(Operation.of(settings.name(), Type.UNTIMED).group(Topics.LIBRDKAFKA));
        subscribe(kcat(), Topics.group(Topics.LIBRDKAFKA, Topics.LIBRDKAFKA, Trait.FROM_EARLIEST));
        repeat("librdkafka", kcat(), 1_500, Senders::pipelined);
    }

    private void startRecordBatches() {
        Client kafka = client(Protocol.KAFKA);
        repeat("events", kafka, 1_200, new RecordBatchWorkload()::events);
        if (has(Workload.COMPACTION)) {
            repeat("compacted-batches", kafka, 1_500, new RecordBatchWorkload()::compacted);
        }
        if (has(Workload.RETENTION)) {
            for (String topic : List.of(Topics.EXPIRING, Topics.UNTIL_CONSUMED)) {
                var batches = new RecordBatchWorkload();
                repeat(topic + "-batches", kafka, 2_000, actor -> batches.plain(actor, topic));
            }
        }
        Stream.of(BatchConsumer.values())
                .filter(consumer -> consumer != BatchConsumer.MQTT || !has(Workload.COMPACTION))
                .forEach(this::startBatchConsumer);
    }

    private void startBatchConsumer(BatchConsumer consumer) {
        Group group = consumer.group(settings.workloads());
        switch (consumer) {
            case KAFKA_GROUP -> subscribe(client(Protocol.KAFKA), group);
            case KAFKA_SHARE ->
                ((KafkaClient) client(Protocol.KAFKA))
                        .share(new Member(settings.name(), recorder, group, KafkaClient.SHARE_LEASE));
            case REMOTING_PULL -> subscribe(client(Protocol.REMOTING), group);
            case REMOTING_POP ->
                Loop.untilDone(group.name(), () -> ((RemotingClient) client(Protocol.REMOTING)).pop(member(group)));
            case GRPC -> subscribe(client(Protocol.GRPC), group);
            case MQTT -> subscribe(client(Protocol.MQTT), group);
            case HTTP -> subscribe(client(Protocol.HTTP), group);
            case JAVA_READER -> Loop.untilDone(group.name(), () -> java.follow(member(group)));
            case JAVA_LEASE, JAVA_ORDERED -> subscribe(java, group);
        }
    }

    private void startAdministrator(String name, AdminClient client) {
        if (has(Workload.PURGES) || has(Workload.DELETIONS) || has(Workload.GROUP_SETTINGS)) {
            var workload = new AdminWorkload(actor(name, client), client, java, settings.workloads());
            repeat(name + "-pace", client, 1_000, _ -> workload.step());
        }
    }

    private void startFinalReads(DatabaseWorkload database) {
        Actor reader = actor("reader", java);
        List<String> tables = database == null ? List.of() : List.of(DatabaseWorkload.PLACED, DatabaseWorkload.BOOKED);
        Loop.forever("final read", () -> {
            if (topics.permanent().stream().allMatch(topic -> reader.read(topic, true, () -> java.read(topic)))
                    && tables.stream().allMatch(table -> reader.read(table, true, () -> database.rows(table)))) {
                recorder.record(reader.operation(Type.ALL_READ));
            }
            Time.letPass(Duration.ofSeconds(4));
        });
    }

    private Member member(Group group) {
        return new Member(settings.name(), recorder, group, Duration.ZERO);
    }

    private void subscribe(Client client, Group group) {
        var member = new Member(settings.name(), recorder, group, client.lease());
        Loop.untilDone(group.name(), () -> client.subscribe(member));
    }

    private Actor actor(String name, Client client) {
        String idPrefix = settings.number() + incarnation + "-" + actorCount.incrementAndGet();
        return new Actor(settings.name() + "-" + name, client, recorder, settings.seed(), idPrefix);
    }

    /** Repeats the step on its own thread, with random pauses of the given mean, until the run drains. */
    private void repeat(String name, Client client, int meanPauseMs, Consumer<Actor> step) {
        Actor actor = actor(name, client);
        if (client.features().contains(Feature.IDEMPOTENCE)) {
            recorder.record(actor.operation(Type.IDEMPOTENT_PRODUCER));
        }
        Runnable loop = () -> {
            while (!Phase.DRAINING.hasBegun(settings.directory())) {
                step.accept(actor);
                Time.letPass(Duration.ofMillis(actor.random.nextInt(2 * meanPauseMs) * 100L / settings.loadPercent()));
            }
        };
        new Thread(loop, name).start();
    }
}

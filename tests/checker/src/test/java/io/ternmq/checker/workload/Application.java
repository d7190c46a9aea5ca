package io.ternmq.checker.workload;

import static java.util.stream.Collectors.toCollection;

import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Client.Feature;
import io.ternmq.checker.client.GrpcClient;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.MqttClient;
import io.ternmq.checker.client.RemotingClient;
import io.ternmq.checker.client.Rest;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.workload.Member.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process that runs all workloads until it is killed. The first application uses only the Java API, and may be killed
 * and restarted at any time. The second one shares its groups, and adds the other protocols.
 */
public final class Application {
    private final Settings settings;
    private final Recorder recorder;
    private final Topics topics;
    private final TransactionWorkload transactions;
    private final JavaClient java;
    private final String incarnation = Long.toString(Time.nowMicros() / 1_000, Character.MAX_RADIX);
    private final AtomicInteger actorCount = new AtomicInteger();

    /**
     * What an application connects to.
     *
     * @param number 1 or 2
     * @param directory for the history and the phases
     * @param address for the Java API
     * @param hosts for the other protocols
     * @param loadPercent scales the rate of every workload
     */
    public record Settings(
            int number,
            Path directory,
            long seed,
            String address,
            List<String> hosts,
            Set<Protocol> protocols,
            int loadPercent) {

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
                    protocols.stream().map(Protocol::name).collect(Collectors.joining(",")),
                    Integer.toString(loadPercent));
        }

        static Settings parse(String[] arguments) {
            return new Settings(
                    Integer.parseInt(arguments[0]),
                    Path.of(arguments[1]),
                    Long.parseLong(arguments[2]),
                    arguments[3],
                    List.of(arguments[4].split(",", -1)),
                    Stream.of(arguments[5].split(",", -1))
                            .map(Protocol::valueOf)
                            .collect(toCollection(() -> EnumSet.noneOf(Protocol.class))),
                    Integer.parseInt(arguments[6]));
        }
    }

    private Application(Settings settings) throws IOException {
        this.settings = settings;
        recorder = new Recorder(settings.directory(), settings.name());
        topics = new Topics(settings.protocols());
        transactions = new TransactionWorkload(settings.name(), recorder);
        java = new JavaClient(settings.address(), transactions);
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
        var database =
                settings.address().startsWith("jdbc:") ? new DatabaseWorkload(settings.address(), java.api()) : null;
        if (isFirst && !Phase.CREATED.hasBegun(settings.directory())) {
            topics.create(actor("setup", java), java);
            if (database != null) {
                Loop.untilDone("tables", database::createTables);
            }
            Phase.CREATED.begin(settings.directory());
        }
        await(Phase.CREATED);
        startCommon(Protocol.JAVA, java);
        startJavaOnly();
        if (database != null) {
            Member member =
                    member(Topics.group(DatabaseWorkload.BOOKED, Topics.PLAIN, Trait.FROM_EARLIEST, Trait.IDEMPOTENT));
            Loop.untilDone(member.group(), () -> database.book(member));
            repeat("outbox", java, 500, database::place);
        }
        if (isFirst) {
            startOperator();
        } else {
            settings.protocols().stream()
                    .filter(protocol -> protocol != Protocol.JAVA && protocol != Protocol.KAFKA)
                    .forEach(this::start);
            if (settings.protocols().contains(Protocol.KAFKA)) {
                new Thread(this::startKafka, "kafka").start();
            }
        }
        recorder.record(Operation.of(settings.name(), Type.STARTED));
        if (isFirst) {
            await(Phase.READING);
            startFinalReads(database);
        }
    }

    private void await(Phase phase) {
        boolean unused = Time.await(Duration.ofDays(1), () -> phase.hasBegun(settings.directory()));
    }

    /** The released version does not serve Kafka's clients. */
    private void startKafka() {
        await(Phase.UPGRADED);
        start(Protocol.KAFKA);
    }

    private void start(Protocol protocol) {
        List<String> hosts = settings.hosts();
        var rest = protocol == Protocol.HTTP ? new Rest(Duration.ofSeconds(7)) : null;
        Client client = Loop.untilResult(protocol.name(), () -> switch (protocol) {
            case JAVA -> java;
            case REMOTING -> new RemotingClient(hosts, transactions);
            case GRPC -> new GrpcClient(hosts, List.of(Topics.PLAIN, Topics.TRANSACTIONS), transactions);
            case HTTP -> new RestClient(rest, hosts, 0);
            case MQTT -> new MqttClient(hosts);
            case KAFKA -> new KafkaClient(hosts);
        });
        startCommon(protocol, client);
        if (client instanceof KafkaClient kafka) {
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
        Group ordered = Topics.ordered(protocol);
        subscribe(client, ordered);
        repeat(protocol.name("ordered"), client, 700, actor -> Senders.ordered(actor, ordered.topic()));
        repeat(protocol.name("delayed"), client, 1_500, Senders::delayed);
        Set<Feature> features = client.features();
        if (features.contains(Feature.RETRIES)) {
            Group failing = Topics.failing(protocol);
            subscribe(client, failing);
            repeat(protocol.name("failing"), client, 2_500, actor -> Senders.failing(actor, failing.topic()));
        }
        if (features.contains(Feature.TRANSACTIONS)) {
            repeat(protocol.name("transactions"), client, 1_200, transactions::step);
        }
        if (features.contains(Feature.MESSAGE_IDS)) {
            repeat(protocol.name("deduplicated"), client, 1_500, Senders::deduplicated);
        }
    }

    private void startJavaOnly() {
        repeat("bulk", java, 120, Senders::bulk);
        repeat("until-consumed", java, 1_000, actor -> Senders.plain(actor, Topics.UNTIL_CONSUMED));
        repeat("repartitioned", java, 400, actor -> Senders.ordered(actor, Topics.REPARTITIONED));
        subscribe(java, Topics.repartitioned());
        repeat("prioritized", java, 700, Senders::prioritized);
        for (String topic : List.of(
                Topics.BULK,
                Topics.DELAYED,
                Topics.TRANSACTIONS,
                Topics.DEDUPLICATED,
                Topics.UNTIL_CONSUMED,
                Topics.PRIORITIZED)) {
            subscribe(java, Topics.group(topic + "-consumer", topic, Trait.FROM_EARLIEST));
        }
        Group receivers = Topics.group("plain-receiver", Topics.PLAIN, Trait.FROM_EARLIEST);
        var receiver = new Member(settings.name(), recorder, receivers, JavaClient.LEASE);
        Loop.untilDone(receivers.name(), () -> java.receive(receiver));
        Member broadcast = member(Topics.group("broadcast-" + settings.name(), Topics.PLAIN, Trait.FROM_EARLIEST));
        Path offsets = settings.directory().resolve(settings.name() + ".offsets");
        Loop.untilDone(broadcast.group(), () -> java.broadcast(broadcast, offsets));
    }

    private void startAdministrator(String name, AdminClient client) {
        var workload = new AdminWorkload(
                actor(name, client), client, java, () -> Phase.UPGRADED.hasBegun(settings.directory()));
        repeat(name + "-pace", client, 1_000, unused -> workload.step());
    }

    private void startOperator() {
        startAdministrator("admin-java", java);
        repeat("expiring", java, 1_000, actor -> {
            Senders.plain(actor, Topics.EXPIRING);
            boolean unused = actor.random.nextInt(4) == 0
                    && actor.read(Topics.EXPIRING, false, () -> java.read(Topics.EXPIRING));
        });
        repeat("partition-count", java, 8_000, actor -> {
            if (Phase.UPGRADED.hasBegun(settings.directory())) { // the released version lets messages overtake
                PartitionCountWorkload.step(actor, java.api().admin());
            }
        });
        Actor operator = actor("operator", java);
        Loop.forever("dead letters", () -> {
            Time.letPass(Duration.ofSeconds(2));
            topics.failingGroups().forEach(group -> DeadLetterWorkload.step(operator, java.api(), group));
        });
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

package io.ternmq.checker.workload;

import io.ternmq.Admin;
import io.ternmq.GroupSettings;
import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.workload.Member.Group;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The topics and groups that last for a whole run. */
final class Topics {
    /** Every protocol sends to it, and every protocol consumes it. */
    static final String PLAIN = AdminClient.PLAIN_TOPIC;

    static final String BULK = "bulk";
    static final String DELAYED = "delayed";
    static final String TRANSACTIONS = "transactions";
    static final String DEDUPLICATED = "deduplicated";
    static final String UNTIL_CONSUMED = "until-consumed";
    static final String EXPIRING = "expiring";
    static final String REPARTITIONED = AdminClient.REPARTITIONED_TOPIC;
    static final String PRIORITIZED = AdminClient.PRIORITY_TOPIC;
    static final String BATCHES = "batches";
    static final String COMPACTED = "compacted";
    static final String SCHEDULED = "scheduled";
    static final String FILTERED = "filtered";
    static final String LANES = "lanes";
    static final String FAIR = "fair";
    static final String SHARED = "shared";
    static final String LIBRDKAFKA = "librdkafka";
    static final String OFFSETS = "offsets";
    static final String EVENTS = "events";
    static final String ORDERS = "orders";
    static final String FULFILLMENTS = "fulfillments";
    static final String TRANSFERS = "transfers";
    static final String LEDGER = "ledger";
    static final String ARCHIVE = "archive";
    static final String SHORT_LIVED = "short-lived";

    static final String LANE = "canary";

    static final int FEW_ATTEMPTS = 3;
    static final int MANY_ATTEMPTS = 1_000;
    private static final Map<String, Duration> RETENTIONS =
            Map.of(EXPIRING, Duration.ofSeconds(20), SHORT_LIVED, Duration.ofSeconds(3));

    private final Set<Workload> workloads;
    private final List<Protocol> protocols;

    Topics(Set<Workload> workloads) {
        this.workloads = workloads;
        protocols = Protocol.of(workloads);
    }

    private List<String> all() {
        return Stream.concat(Stream.of(PLAIN), workloads.stream().flatMap(this::topicsOf))
                .toList();
    }

    private Stream<String> topicsOf(Workload workload) {
        return switch (workload) {
            case ORDERED -> protocols.stream().map(protocol -> ordered(protocol).topic());
            case RETRIES -> failingGroups().stream().map(Group::topic);
            case KAFKA -> Stream.of(OFFSETS);
            case DELAYS -> Stream.of(DELAYED);
            case TRANSACTIONS -> Stream.of(TRANSACTIONS);
            case DEDUPLICATION -> Stream.of(DEDUPLICATED);
            case FILTERS -> Stream.of(FILTERED);
            case PARTITION_COUNTS -> Stream.of(REPARTITIONED);
            case BULK -> Stream.of(BULK);
            case PRIORITIES -> Stream.of(PRIORITIZED);
            case BATCH_HANDLERS -> Stream.of(BATCHES);
            case RETENTION -> Stream.of(EXPIRING, UNTIL_CONSUMED);
            case COMPACTION -> Stream.of(COMPACTED);
            case SCHEDULES -> Stream.of(SCHEDULED);
            case LANES -> Stream.of(LANES);
            case FAIR_KEYS -> Stream.of(FAIR);
            case SHARE_GROUPS -> Stream.of(SHARED);
            case LIBRDKAFKA -> Stream.of(LIBRDKAFKA);
            case RECORD_BATCHES -> Stream.of(EVENTS);
            case KAFKA_TRANSACTIONS -> Stream.of(ORDERS, FULFILLMENTS);
            case KAFKA_STREAMS -> Stream.of(TRANSFERS, LEDGER);
            case ARCHIVE -> Stream.of(ARCHIVE, SHORT_LIVED);
            default -> Stream.empty();
        };
    }

    /** Returns the topics that are read at the end.  */
    List<String> permanent() {
        return all().stream().filter(topic -> !topic.equals(UNTIL_CONSUMED)).toList();
    }

    /** Returns the attributes of a topic whose messages outlast the run. */
    static Map<String, String> keepingAll(Set<Workload> workloads) {
        return workloads.contains(Workload.COMPACTION) ? Map.of("retention.time", "forever") : Map.of();
    }

    List<Group> failingGroups() {
        return protocols.stream()
                .filter(protocol -> protocol != Protocol.MQTT && protocol != Protocol.KAFKA)
                .map(Topics::failing)
                .toList();
    }

    static Group group(String name, String topic, Trait... traits) {
        return new Group(name, topic, MANY_ATTEMPTS, Set.of(traits));
    }

    static Group plain(Protocol protocol) {
        return new Group(protocol.name("plain"), PLAIN, MANY_ATTEMPTS, traits(protocol));
    }

    static Group ordered(Protocol protocol) {
        Set<Trait> traits = traits(protocol);
        traits.add(Trait.ORDERED);
        return new Group(protocol.name("ordered"), protocol.name("ordered"), MANY_ATTEMPTS, traits);
    }

    static Group repartitioned() {
        return group(REPARTITIONED, REPARTITIONED, Trait.FROM_EARLIEST, Trait.ORDERED);
    }

    static Group batches() {
        return group(BATCHES, BATCHES, Trait.FROM_EARLIEST, Trait.ORDERED);
    }

    static Group shared() {
        return group(SHARED, SHARED, Trait.FROM_EARLIEST, Trait.SHARE_GROUP);
    }

    static Group filtered(Protocol protocol, Field field, String value) {
        return new Group(protocol.name(value), FILTERED, MANY_ATTEMPTS, traits(protocol), Map.of(field, value));
    }

    static Group failing(Protocol protocol) {
        return new Group(protocol.name("failing"), protocol.name("failing"), FEW_ATTEMPTS, traits(protocol));
    }

    private static Set<Trait> traits(Protocol protocol) {
        boolean startsAtLatest = protocol == Protocol.MQTT || protocol == Protocol.GRPC;
        return startsAtLatest ? EnumSet.noneOf(Trait.class) : EnumSet.of(Trait.FROM_EARLIEST);
    }

    private static <T> void forEach(List<T> items, Executor executor, Consumer<T> action) {
        items.stream()
                .map(item -> CompletableFuture.runAsync(() -> action.accept(item), executor))
                .toList()
                .forEach(CompletableFuture::join);
    }

    void create(Actor actor, JavaClient client, Executor executor) {
        forEach(all(), executor, topic -> Loop.untilDone(topic, () -> client.createTopic(topic, attributes(topic))));
        for (String topic : all()) {
            actor.recorder()
                    .record(actor.operation(Type.CREATE_TOPIC)
                            .topic(topic)
                            .key(Trait.key(traitsOf(topic)))
                            .value(Time.micros(RETENTIONS.getOrDefault(topic, Duration.ZERO))));
        }
        var groups = new ArrayList<>(failingGroups());
        groups.addAll(List.of(repartitioned(), batches(), shared()));
        protocols.stream()
                .filter(protocol -> protocol != Protocol.MQTT)
                .forEach(protocol -> groups.addAll(List.of(plain(protocol), ordered(protocol))));
        Stream.of(BatchConsumer.values())
                .filter(consumer -> consumer != BatchConsumer.MQTT && consumer != BatchConsumer.JAVA_READER)
                .forEach(consumer -> groups.add(consumer.group(workloads)));
        groups.removeIf(group -> !all().contains(group.topic()));
        Admin admin = client.api().admin();
        forEach(
                groups,
                executor,
                group -> Loop.untilDone(
                        group.name(),
                        () -> admin.configureGroup(group.name(), settings -> configure(group, settings))));
        if (workloads.contains(Workload.SCHEDULES)) {
            Schedule schedule = Schedule.cron(
                            SCHEDULED,
                            Schedule.CronForm.SPRING,
                            "* * * * * *",
                            Message.to(SCHEDULED).body("tick"))
                    .missed(Schedule.MissedTicks.ALL);
            Loop.untilDone(SCHEDULED, () -> admin.schedules().put(schedule));
            actor.recorder()
                    .record(actor.operation(Type.SCHEDULE)
                            .topic(SCHEDULED)
                            .fields(Map.of(Field.SCHEDULED_FOR, Instant.now().toString()))
                            .value(Time.SECOND_MICROS));
        }
    }

    private static GroupSettings configure(Group group, GroupSettings defaults) {
        GroupSettings settings =
                defaults.ordered(group.traits().contains(Trait.ORDERED)).attempts(group.attempts());
        return group.traits().contains(Trait.SHARE_GROUP)
                ? settings.retryDelays(List.of(Duration.ofSeconds(1)))
                        .attribute("share.auto.offset.reset", "earliest")
                        .attribute("share.record.lock.duration.ms", Long.toString(KafkaClient.SHARE_LEASE.toMillis()))
                : settings;
    }

    private Map<String, String> attributes(String topic) {
        Map<String, String> attributes = new HashMap<>(topic.equals(COMPACTED) ? Map.of() : keepingAll(workloads));
        switch (topic) {
            case DEDUPLICATED -> attributes.put("deduplication.window", "7d");
            case UNTIL_CONSUMED -> attributes.put("retention.time", "consumed");
            case EXPIRING, SHORT_LIVED ->
                attributes.put("retention.time", RETENTIONS.get(topic).toSeconds() + "s");
            case ARCHIVE -> attributes.put("retention.time", "forever");
            case PRIORITIZED -> attributes.put("message.type", "PRIORITY");
            case COMPACTED -> attributes.put("cleanup.policy", "COMPACTION");
            default -> {}
        }
        return attributes;
    }

    /** Some clients cannot follow a key that moves. Their ordered topics show instead that a new shard moves no key. */
    private static Set<Trait> traitsOf(String topic) {
        return switch (topic) {
            case DEDUPLICATED -> Set.of(Trait.DEDUPLICATED, Trait.EXTENSIBLE);
            case UNTIL_CONSUMED -> Set.of(Trait.RETAINED_UNTIL_CONSUMED, Trait.EXTENSIBLE);
            case COMPACTED -> Set.of(Trait.COMPACTED);
            case LIBRDKAFKA -> Set.of(Trait.PIPELINED);
            case EVENTS -> Set.of(Trait.RECORD_BATCHES);
            case ORDERS -> Set.of(Trait.TRANSFORMED);
            case TRANSFERS -> Set.of(Trait.TRANSFORMED, Trait.TRANSFERS);
            case FULFILLMENTS, LEDGER -> Set.of(Trait.TRANSACTIONAL);
            case REPARTITIONED, OFFSETS -> Set.of();
            default ->
                Stream.of(Protocol.REMOTING, Protocol.MQTT, Protocol.KAFKA)
                                .anyMatch(protocol -> ordered(protocol).topic().equals(topic))
                        ? Set.of()
                        : Set.of(Trait.EXTENSIBLE);
        };
    }
}

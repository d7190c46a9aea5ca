package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.Definitions;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.definition.DefinitionDocument;
import io.ternmq.admin.definition.DefinitionValues;
import io.ternmq.contract.RetentionContractTest.Setup;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.protocol.attribute.TopicAttributeRules;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.admin.EngineDeclaration;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.SettingsReader;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Definitions have an owner, and applications declare theirs, in the same way on every engine. */
class DefinitionsContractTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Map<Setup, TernMQ> QUEUES = new EnumMap<>(Setup.class);
    private static final Deque<AutoCloseable> OPENED = new ArrayDeque<>();
    private static final List<String> OWNERS = List.of("a", "b");
    private static final int NAMES = 3;

    /** Fixed, because shards find each other by their ports; above those of {@link HoldContractTest}. */
    private static final int PORT = 14_520;

    @TempDir
    static Path folder;

    private TernMQ mq;
    private Admin admin;
    private ServerAdmin server;

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "SHARDS", "POSTGRESQL", "MARIADB"})
    @interface OnEachEngine {}

    private void open(Setup setup) throws Exception {
        if (!QUEUES.containsKey(setup)) {
            QUEUES.put(setup, start(setup));
            OPENED.push(QUEUES.get(setup));
        }
        mq = PatientSends.of(QUEUES.get(setup));
        admin = QUEUES.get(setup).admin();
        server = EscapingAdmin.of(EngineMQ.engineOf(QUEUES.get(setup)).serverAdmin());
    }

    private static TernMQ start(Setup setup) throws Exception {
        return switch (setup) {
            case MEMORY -> TernMQ.open("mem:");
            case SHARDS -> {
                TernServer started = TernServer.start(new SettingsReader()
                        .text("data.dir", folder.toString(), "test")
                        .text("nameserver.port", "0", "test")
                        .text("broker.port", Integer.toString(PORT), "test")
                        .text("server.shards", "2", "test")
                        .text("grpc.enabled", "false", "test")
                        .text("mqtt.enabled", "false", "test")
                        .text("http.enabled", "false", "test")
                        .settings());
                OPENED.push(started);
                yield RemoteServer.queueAt("tern://127.0.0.1:" + started.nameServerPort())
                        .open();
            }
            default ->
                DatabaseQueue.of(DatabaseKind.valueOf(setup.name()), "owned_")
                        .set("poll", "20ms")
                        .open();
        };
    }

    @AfterAll
    static void closeAll() throws Exception {
        while (!OPENED.isEmpty()) {
            OPENED.pop().close();
        }
    }

    private static Definitions file(String yaml) {
        return Definitions.EMPTY.text("file", yaml, _ -> Optional.empty());
    }

    /** Returns each entry's definition and owner, by kind and name. */
    private Map<String, String> entries() {
        Map<String, String> all = new TreeMap<>();
        var document = (Map<?, ?>)
                DefinitionValues.exported(DefinitionDocument.export(server, TopicAttributeRules.INSTANCE, false, null));
        for (Kind kind : List.of(Kind.TOPIC, Kind.GROUP, Kind.SCHEDULE)) {
            for (Object entry : (List<?>) document.get(kind.label() + "s")) {
                all.put(kind.label() + " " + ((Map<?, ?>) entry).get("name"), entry + " of nobody");
            }
        }
        server.definitions()
                .owners()
                .forEach(each -> all.merge(
                        each.kind().label() + " " + each.kind().shown(each.name()),
                        "an owner without an entry",
                        (entry, _) -> entry.replace("of nobody", "of " + each.owner())));
        return all;
    }

    @OnEachEngine
    void aSecondRunChangesNothingAndNoRunTouchesAnotherOwnersEntries(Setup setup) throws Exception {
        open(setup);
        long seed = Long.getLong("ternmq.seed", setup.name().hashCode());
        var random = new Random(seed);
        int applied = 0;
        for (int step = 0; step < (setup == Setup.MEMORY ? 100 : 10); step++) {
            actAsClient(random);
            String owner = OWNERS.get(random.nextInt(OWNERS.size()));
            Map<String, String> before = entries();
            Set<String> named = new HashSet<>();
            String yaml = randomFile(random, owner, before, named);
            Definitions wanted = random.nextBoolean() ? file(yaml).pruning() : file(yaml);
            String context = "seed %d, step %d, pruning %s:%n%s".formatted(seed, step, wanted.prunes(), yaml);
            try {
                admin.apply(wanted);
            } catch (InvalidRequestException rejected) {
                assertThat(rejected).as(context).hasMessageFindingMatch("owned by|not pruned");
                assertThat(entries()).as(context).isEqualTo(before);
                continue;
            }
            applied++;
            Map<String, String> after = entries();
            assertThat(admin.apply(wanted).changes()).as(context).isEmpty();
            assertThat(entries()).as(context).isEqualTo(after).doesNotContainValue("an owner without an entry");
            named.forEach(key -> assertThat(after.get(key)).as(context).endsWith("of " + owner));
            before.forEach((key, entry) -> {
                boolean isOwn = entry.endsWith("of " + owner);
                if (!named.contains(key)) {
                    assertThat(after.get(key)).as(context).isEqualTo(isOwn && wanted.prunes() ? null : entry);
                } else if (!isOwn && !entry.endsWith("of nobody")) {
                    assertThat(yaml).as(context).contains("takeOver");
                }
            });
        }
        assertThat(applied).isPositive();
    }

    /** Creates and deletes entries by hand, so that names are reused without their former owner. */
    private void actAsClient(Random random) {
        String name = "random." + random.nextInt(NAMES);
        switch (random.nextInt(6)) {
            case 0 -> admin.deleteTopic(name);
            case 1 -> admin.deleteGroup(name);
            case 2 ->
                admin.schedules().get(name).ifPresent(_ -> admin.schedules().delete(name));
            case 3 -> admin.configureGroup(name, group -> group.attempts(5));
            default -> {
                if (admin.topic(name).isEmpty()) {
                    admin.putTopic(name, 1);
                }
            }
        }
    }

    private static String randomFile(Random random, String owner, Map<String, String> before, Set<String> named) {
        var yaml = new StringBuilder("owner: " + owner + "\n" + (random.nextInt(5) == 0 ? "takeOver: [a, b]\n" : ""));
        Map<String, List<String>> fields = Map.of(
                "topic",
                List.of("totalPartitions: 4", "attributes: {retention.time: 2w}", "writable: false", "type: fifo"),
                "group",
                List.of("retriesMax: 3", "ordered: true", "topics: [random.0]", "retryDelays: [60s, 1m]"),
                "schedule",
                List.of("tag: x", "key: a b", "body: {n: 1.0}", "missed: none"));
        for (String kind : List.of("topic", "group", "schedule")) {
            yaml.append(kind).append("s:\n");
            for (int number = 0; number < NAMES; number++) {
                String key = kind + " random." + number;
                boolean isForeign = !before.getOrDefault(key, "of nobody").matches(".*of (nobody|" + owner + ")");
                if (random.nextInt(isForeign ? 8 : 2) == 0) {
                    named.add(key);
                    yaml.append("  - {name: random.").append(number);
                    if (kind.equals("schedule")) { // never due, because its message would create the topic
                        yaml.append(", cron: '0 0 0 1 1 ? 2099', form: quartz, topic: random.")
                                .append(random.nextInt(2 * NAMES));
                    }
                    // A topic's total stays the same, because not every lower one is possible.
                    fields.get(kind).stream()
                            .filter(field -> field.startsWith("total") || random.nextBoolean())
                            .forEach(field -> yaml.append(", ").append(field));
                    yaml.append("}\n");
                }
            }
        }
        return yaml.toString();
    }

    @OnEachEngine
    void messagesAreDeletedOnlyWithinABoundAndNeverByAStart(Setup setup) throws Exception {
        open(setup);
        Definitions none = Definitions.EMPTY.owner("bounded");
        admin.apply(none.topic("bounded", 2));
        mq.send(Message.to("bounded").body("one"));
        mq.send(Message.to("bounded").body("two"));
        await().atMost(PATIENCE).until(() -> admin.plan(none.pruning()).messages() == 2);

        admin.declare("bounded", none).close();
        admin.declare("bounded", none.topic("bounded", 1)).close();
        assertThat(server.topics().get("bounded").totalPartitions()).isEqualTo(2);
        if (server.capabilities().contains(Capability.SETTINGS)) {
            admin.declare("bounded", none.topic("bounded", 2, Map.of("cleanup.policy", "COMPACTION")))
                    .close();
            assertThat(server.topics().get("bounded").compacted()).isFalse();
        }
        assertThatThrownBy(() -> admin.apply(none.topic("bounded-new", 2).pruning(), 1))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("delete 2 messages");
        assertThat(admin.topics()).contains("bounded").doesNotContain("bounded-new");

        assertThat(admin.apply(none.pruning(), 2).changes())
                .containsExactly("delete topic bounded (deletes 2 messages)");
    }

    @OnEachEngine
    void aRunThatCannotFitIsRejectedBeforeItsFirstChange(Setup setup) throws Exception {
        open(setup);
        Definitions wanted = file(IntStream.range(0, 10_000)
                .mapToObj(number -> "  - {name: huge" + number + ", totalPartitions: 1024}\n")
                .collect(Collectors.joining("", "owner: huge\ngroups: [{name: huge}]\ntopics:\n", "")));
        Map<String, String> before = entries();

        assertThatThrownBy(() -> admin.apply(wanted))
                .isInstanceOf(TernMQException.class)
                .hasMessageFindingMatch("partitions|memory");

        assertThat(entries()).isEqualTo(before);
    }

    @OnEachEngine
    void aRollingDeploymentAndItsRollbackChangeEachScheduleOnce(Setup setup) throws Exception {
        open(setup);
        Definitions first = Definitions.EMPTY.schedule(schedule("kept", 1)).schedule(schedule("dropped", 1));
        Definitions second = Definitions.EMPTY.schedule(schedule("kept", 2));
        admin.schedules().put(schedule("manual", 1));
        EngineDeclaration old = declare(first);
        EngineDeclaration upgraded = declare(second);
        assertThat(schedules()).containsExactly("dropped PT24H", "kept PT48H", "manual PT24H");

        EngineDeclaration restarted = declare(first);
        old.refresh();
        old.close();
        upgraded.refresh();
        assertThat(schedules()).containsExactly("dropped PT24H", "kept PT48H", "manual PT24H");

        restarted.close();
        upgraded.refresh();
        assertThat(schedules()).containsExactly("kept PT48H", "manual PT24H");

        EngineDeclaration rolledBack = declare(first);
        upgraded.refresh();
        upgraded.close();
        rolledBack.refresh();
        assertThat(schedules()).containsExactly("dropped PT24H", "kept PT24H", "manual PT24H");

        rolledBack.close();
        declare(Definitions.EMPTY).close();
        assertThat(schedules()).containsExactly("manual PT24H");
    }

    private EngineDeclaration declare(Definitions definitions) {
        return (EngineDeclaration) admin.declare("rolling", definitions);
    }

    private static Schedule schedule(String name, int days) {
        return Schedule.every(name, Duration.ofDays(days), Message.to("ticks").body("tick"));
    }

    private List<String> schedules() {
        return server.schedules().list().stream()
                .map(ScheduleAdmin.Status::schedule)
                .filter(each -> each.topic().equals("ticks"))
                .map(each -> each.name() + " " + Duration.ofMillis(each.everyMs()))
                .toList();
    }

    @OnEachEngine
    void whatAQueueLacksIsLeftOutWithANote(Setup setup) throws Exception {
        open(setup);
        String users = setup == Setup.SHARDS ? "" : "users: [{name: shop, secret: '${env:UNSET}'}]";
        Definitions wanted = file("""
                owner: portable
                topics: [{name: portable, totalPartitions: 2, compacted: true, attributes: {segment.ms: 1000}}]
                groups: [{name: portable, retryDelays: [10s], attributes: {limit.messages-per-second: 5}}]
                """ + users);

        assertThat(admin.apply(wanted).notes())
                .hasSize(
                        switch (setup) {
                            case SHARDS -> 0;
                            case MEMORY -> 1;
                            default -> 4;
                        })
                .allMatch(note -> note.contains("not applied"));
        assertThat(admin.apply(wanted.pruning()).changes()).isEmpty();
    }
}

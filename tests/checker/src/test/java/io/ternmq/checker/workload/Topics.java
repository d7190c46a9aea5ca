package io.ternmq.checker.workload;

import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.workload.Member.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The topics and groups that last for a whole run. */
final class Topics {
    /** Every protocol sends to it, and every protocol consumes it. */
    static final String PLAIN = "plain";

    static final String BULK = "bulk";
    static final String DELAYED = "delayed";
    static final String TRANSACTIONS = "transactions";
    static final String DEDUPLICATED = "deduplicated";
    static final String UNTIL_CONSUMED = "until-consumed";
    static final String EXPIRING = "expiring";
    static final String REPARTITIONED = "repartitioned";
    static final String PRIORITIZED = "prioritized";

    static final int FEW_ATTEMPTS = 3;
    private static final int MANY_ATTEMPTS = 1_000;
    private static final Duration RETENTION = Duration.ofSeconds(20);

    private final Set<Protocol> protocols;

    Topics(Set<Protocol> protocols) {
        this.protocols = protocols;
    }

    /** Returns the topics that keep all their messages. */
    List<String> permanent() {
        var topics =
                new ArrayList<>(List.of(PLAIN, BULK, DELAYED, TRANSACTIONS, DEDUPLICATED, REPARTITIONED, PRIORITIZED));
        protocols.forEach(protocol -> topics.add(ordered(protocol).topic()));
        failingGroups().forEach(group -> topics.add(group.topic()));
        return topics;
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

    static Group failing(Protocol protocol) {
        return new Group(protocol.name("failing"), protocol.name("failing"), FEW_ATTEMPTS, traits(protocol));
    }

    private static Set<Trait> traits(Protocol protocol) {
        boolean startsAtLatest = protocol == Protocol.MQTT || protocol == Protocol.GRPC;
        return startsAtLatest ? EnumSet.noneOf(Trait.class) : EnumSet.of(Trait.FROM_EARLIEST);
    }

    void create(Actor actor, JavaClient client) {
        permanent().stream()
                .filter(topic -> !topic.equals(DEDUPLICATED) && !topic.equals(PRIORITIZED))
                .forEach(topic -> create(actor, client, topic, Map.of(), Set.of(), Duration.ZERO));
        create(
                actor,
                client,
                DEDUPLICATED,
                Map.of("deduplication.window", "7d"),
                Set.of(Trait.DEDUPLICATED),
                Duration.ZERO);
        create(
                actor,
                client,
                UNTIL_CONSUMED,
                Map.of("retention.time", "consumed"),
                Set.of(Trait.RETAINED_UNTIL_CONSUMED),
                Duration.ZERO);
        create(actor, client, PRIORITIZED, Map.of("message.type", "PRIORITY"), Set.of(), Duration.ZERO);
        create(actor, client, EXPIRING, Map.of("retention.time", RETENTION.toSeconds() + "s"), Set.of(), RETENTION);
        var groups = new ArrayList<>(failingGroups());
        groups.add(repartitioned());
        protocols.stream()
                .filter(protocol -> protocol != Protocol.MQTT)
                .forEach(protocol -> groups.addAll(List.of(plain(protocol), ordered(protocol))));
        for (Group group : groups) {
            boolean isOrdered = group.traits().contains(Trait.ORDERED);
            Loop.untilDone(
                    group.name(),
                    () -> client.api()
                            .admin()
                            .configureGroup(
                                    group.name(),
                                    settings -> settings.ordered(isOrdered).attempts(group.attempts())));
        }
    }

    /** Some clients cannot follow a key that moves. Their ordered topics show instead that a new shard moves no key. */
    private static boolean isExtensible(String topic) {
        return !topic.equals(REPARTITIONED)
                && Stream.of(Protocol.REMOTING, Protocol.MQTT, Protocol.KAFKA)
                        .noneMatch(protocol -> ordered(protocol).topic().equals(topic));
    }

    private static void create(
            Actor actor,
            JavaClient client,
            String topic,
            Map<String, String> attributes,
            Set<Trait> traits,
            Duration retention) {
        Loop.untilDone(topic, () -> client.createTopic(topic, attributes));
        Set<Trait> all = new HashSet<>(traits);
        if (isExtensible(topic)) {
            all.add(Trait.EXTENSIBLE);
        }
        actor.recorder()
                .record(actor.operation(Type.CREATE_TOPIC)
                        .topic(topic)
                        .key(Trait.key(all))
                        .value(Time.micros(retention)));
    }
}

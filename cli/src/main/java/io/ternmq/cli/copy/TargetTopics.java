package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.protocol.partition.PartitionMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Gives the target's topics the partitions of their sources, or rejects them. */
record TargetTopics(CopyEndpoint to, Keep keep, Consumer<String> notices) {
    private static final String OTHER_ORDER = "its partitions cannot keep both their numbers and their keys";

    /**
     * Creates a topic unless it exists. Its settings are applied only after its messages are copied, because they could
     * reject, deduplicate or repartition those messages.
     */
    PartitionLayout layOut(String topic, TopicAdmin.Change settings, NumberedPartitions sources, boolean exists) {
        PartitionLayout.Kind kind = DefinitionCopy.kindOf(topic, settings);
        if (!exists) {
            create(topic, kind, sources);
        }
        NumberedPartitions targets = to.writable(topic);
        String name = "topic '" + NameEscaping.unescape(topic) + "' in the target";
        if (targets.size() == 0) {
            throw new InvalidRequestException(name + " is not writable; make it writable, and repeat the copy");
        }
        boolean isSame = sources.isCountedLike(targets);
        if (kind == PartitionLayout.Kind.KEYED && !isSame) {
            String counts = targets.size() + " partitions (expected: the source's " + sources.size() + ")";
            keep.onMismatch(
                    topic,
                    (targets.size() == sources.size() ? OTHER_ORDER : counts)
                            + (exists ? ", because it exists (--as names another)" : ""),
                    notices);
            if (keep == Keep.NUMBERS && targets.size() < sources.size()) {
                throw new InvalidRequestException(name + ": " + counts + "; add partitions");
            }
        }
        Map<Partition, Partition> sameNumber = sources.toSameNumber(targets);
        boolean keepsNumbers = switch (kind) {
            case KEYED -> isSame || keep == Keep.NUMBERS;
            case PRIORITIES ->
                isSame
                        && sameNumber.entrySet().stream()
                                .allMatch(pair ->
                                        pair.getKey().id() == pair.getValue().id());
            case SINGLE -> false;
        };
        return new PartitionLayout(sources.route(), targets.route(), kind, keepsNumbers ? sameNumber : Map.of());
    }

    private void create(String topic, PartitionLayout.Kind kind, NumberedPartitions sources) {
        List<String> brokers = to.admin(ServerAdmin::shards);
        boolean isCreated = switch (kind) {
            case KEYED -> createKeyed(topic, sources, brokers);
            case PRIORITIES ->
                brokers.size() > 1
                        && createWithFirst(topic, sources.inSameShards(brokers.size()).stream())
                                .isEmpty();
            case SINGLE -> false;
        };
        if (!isCreated) {
            var change =
                    new TopicAdmin.Change(kind.perShard(sources.route(), brokers.size()), null, null, null, null, null);
            TopicView _ = to.admin(admin -> admin.topics().put(topic, change));
        }
    }

    private boolean createKeyed(String topic, NumberedPartitions sources, List<String> brokers) {
        NumberedPartitions plain = NumberedPartitions.inRouteOrder(sources.route());
        boolean isPlain = sources.isCountedLike(plain);
        if (isPlain && brokers.size() == 1) {
            return false;
        }
        Optional<String> problem = to.isDatabase()
                ? Optional.of("a database has no shards")
                : createWithFirst(topic, maps(topic, sources, brokers));
        if (problem.isEmpty()) {
            return true;
        }

        if (keep == Keep.ALL
                && !isPlain
                && (brokers.size() == 1 || sources.inSameShards(brokers.size()).isEmpty())) {
            keep.onMismatch(topic, OTHER_ORDER + " (" + problem.get() + ")", notices); // before it is created
        }
        return brokers.size() > 1
                && to.ifSupported(
                                admin -> admin.topics().createWithTotal(topic, sources.size(), TopicAdmin.Change.NONE))
                        .isPresent();
    }

    /** Returns maps that keep both orders, best first.  */
    private static Stream<PartitionMap> maps(String topic, NumberedPartitions sources, List<String> brokers) {
        int most = Math.min(sources.size(), brokers.size());
        List<PartitionMap> maps = new ArrayList<>();
        if (sources.shards().size() == brokers.size()) {
            sources.inSameShards(brokers.size()).ifPresent(maps::add);
        }
        maps.add(sources.spreadOver(brokers, topic.hashCode(), most));
        return maps.stream();
    }

    /** Creates the topic with the first map that the target takes. Returns why it took none, or empty. */
    private Optional<String> createWithFirst(String topic, Stream<PartitionMap> maps) {
        String problem = "";
        for (PartitionMap map : maps.toList()) {
            try {
                var _ = to.admin(admin -> admin.topics().createWithMap(topic, map.count(), map.toString()));
                return Optional.empty();
            } catch (AdminException rejection) {
                if (rejection.kind() != AdminException.Kind.INVALID) {
                    throw rejection;
                }
                problem = rejection.detail();
            }
        }
        return Optional.of(problem);
    }
}

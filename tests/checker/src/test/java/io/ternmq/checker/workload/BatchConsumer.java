package io.ternmq.checker.workload;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.workload.Member.Group;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The ways in which the batches of {@link RecordBatchWorkload} are read. */
enum BatchConsumer {
    KAFKA_GROUP,
    KAFKA_SHARE,
    REMOTING_PULL,
    REMOTING_POP,
    GRPC,
    MQTT,
    HTTP,
    JAVA_READER,
    JAVA_LEASE,
    JAVA_ORDERED;

    Group group(Set<Workload> workloads) {
        String name = Topics.EVENTS + "-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new Group(name, Topics.EVENTS, Topics.MANY_ATTEMPTS, traits(workloads), filter());
    }

    private Set<Trait> traits(Set<Workload> workloads) {
        return switch (this) {
            case KAFKA_GROUP, JAVA_READER -> Set.of(Trait.FROM_EARLIEST, Trait.ORDERED, Trait.WITHOUT_RETRIES);
            case KAFKA_SHARE -> Set.of(Trait.FROM_EARLIEST, Trait.SHARE_GROUP);
            // Compaction's short server retention also applies to the retry topic.
            case REMOTING_PULL ->
                workloads.contains(Workload.COMPACTION)
                        ? Set.of(Trait.FROM_EARLIEST, Trait.WITHOUT_RETRIES)
                        : Set.of(Trait.FROM_EARLIEST);
            case REMOTING_POP, HTTP, JAVA_LEASE -> Set.of(Trait.FROM_EARLIEST);
            case GRPC -> Set.of();
            case MQTT -> Set.of(Trait.ORDERED, Trait.WITHOUT_RETRIES);
            case JAVA_ORDERED -> Set.of(Trait.FROM_EARLIEST, Trait.ORDERED);
        };
    }

    private Map<Field, String> filter() {
        return switch (this) {
            case KAFKA_GROUP, KAFKA_SHARE, JAVA_READER, JAVA_LEASE -> Map.of();
            default -> Map.of(Field.TAG, RecordBatchWorkload.SELECTED_TAG);
        };
    }
}

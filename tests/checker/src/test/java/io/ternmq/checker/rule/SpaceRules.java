package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The logs shrink to twice the size of the live messages, plus a few segments for each shard. */
final class SpaceRules {
    private static final int SPARE_SEGMENTS = 3;

    /** More than the fields of a message and its row take. */
    private static final int OVERHEAD_BYTES = 600;

    /** Kafka Streams also writes to a repartition topic and a changelog. */
    private static final int RECORDS_PER_POSTING = 3;

    private SpaceRules() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.SHORT_GRACE).limit(1).flatMap(setting -> {
            List<Operation> logs = largestReplicas(history);
            long bytes = logs.stream().mapToLong(Operation::value).sum();
            long bytesMax = bytesMax(history, setting);
            return bytes > bytesMax
                    ? Stream.of(Violation.of(
                            "the logs take " + bytes + " bytes (expected: at most " + bytesMax + ")", logs))
                    : Stream.empty();
        });
    }

    /** Returns how many whole segments must be freed for the rule to hold. */
    static long surplusSegments(History history) {
        long writtenBytes =
                largestReplicas(history).stream().mapToLong(Operation::offset).sum();
        return history.stream(Type.SHORT_GRACE)
                .limit(1)
                .mapToLong(setting -> Math.max(0, writtenBytes - bytesMax(history, setting)) / setting.value())
                .sum();
    }

    /** Returns one for each shard. A replica that has moved away is not in the last measurement. */
    private static List<Operation> largestReplicas(History history) {
        return history.stream(Type.LOG_SIZE).collect(groupingBy(Operation::key)).values().stream()
                .flatMap(sizes -> sizes.stream()
                        .filter(size ->
                                sizes.get(sizes.size() - 1).startMicros() - size.startMicros() < 2 * SECOND_MICROS)
                        .max(Comparator.comparingLong(Operation::value))
                        .stream())
                .toList();
    }

    private static long bytesMax(History history, Operation setting) {
        return 2 * liveBytes(history)
                + SPARE_SEGMENTS * setting.value() * largestReplicas(history).size();
    }

    /** Counts every message that may have been stored, except those that have been overwritten or expire. */
    private static long liveBytes(History history) {
        Map<String, Long> sizes = new HashMap<>();
        history.stream(Type.SEND, Type.PREPARE, Type.TRANSACTIONAL_SEND, Type.POSTING)
                .filter(send -> !send.isFailed() && StorageRules.retention(history, send.topic()) == 0)
                .forEach(send -> sizes.put(
                        send.isOk() && history.hasTrait(send.topic(), Trait.COMPACTED)
                                ? "key " + send.field(Field.KEY)
                                : send.id(),
                        bytes(send)));
        long ticks =
                history.stream(Type.TICK).map(StorageRules::position).distinct().count();
        long unpurged = history.stream(Type.BURST)
                .filter(burst -> AdminRules.removals(history, burst.topic()).noneMatch(Operation::isOk))
                .mapToLong(Operation::value)
                .sum();
        return sizes.values().stream().mapToLong(Long::longValue).sum() + (ticks + unpurged) * OVERHEAD_BYTES;
    }

    private static long bytes(Operation send) {
        long body = send.fields().containsKey(Field.TOMBSTONE)
                ? 0
                : new Payload(send.id(), Payload.Plan.SUCCEED).fillerChars();
        return body + (send.type() == Type.POSTING ? RECORDS_PER_POSTING : 1L) * OVERHEAD_BYTES;
    }
}

package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether the system works again. A sender has resumed once a new send succeeds, a group once it receives a new
 * message, an outbox once a group receives a new message from it, and the replicas once they are in sync. A group
 * must also receive a new message from each partition that has got one for it.
 */
public final class Recovery {
    static final long LIMIT_MICROS = 30 * SECOND_MICROS;

    /** A partition may first have to pass to another member of its group. */
    private static final long PARTITION_LIMIT_MICROS = 2 * LIMIT_MICROS;

    private static final String REPLICAS = "the replicas";
    private static final String OUTBOX = "the outbox";

    private Recovery() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.RECOVERY)
                .filter(period -> period.endMicros() != Operation.NEVER)
                .flatMap(period -> Stream.concat(
                        late(period, LIMIT_MICROS, to -> stalledActors(history, period.startMicros(), to)),
                        late(
                                period,
                                PARTITION_LIMIT_MICROS,
                                to -> stalledPartitions(history, period.startMicros(), to))));
    }

    private static Stream<Violation> late(Operation period, long limitMicros, LongFunction<Set<String>> stalledUntil) {
        long dueMicros = period.startMicros() + limitMicros;
        Set<String> stalled = period.endMicros() > dueMicros ? stalledUntil.apply(dueMicros) : Set.of();
        return stalled.isEmpty()
                ? Stream.empty()
                : Stream.of(Violation.of(
                        "not resumed within " + limitMicros / SECOND_MICROS + " s of healing: " + stalled, period));
    }

    /** Names what has made no progress in the period. */
    public static Set<String> stalled(History history, long fromMicros, long toMicros) {
        Set<String> stalled = stalledActors(history, fromMicros, toMicros);
        return stalled.isEmpty() ? stalledPartitions(history, fromMicros, toMicros) : stalled;
    }

    /** A message's partition comes from its receipt, because many consumers do not report it. */
    private static Set<String> stalledPartitions(History history, long fromMicros, long toMicros) {
        Set<String> stalled = new TreeSet<>();
        for (Operation group : history.subscriptions()) {
            if (history.stream(Type.UNTIMED).anyMatch(untimed -> untimed.group().equals(group.group()))) {
                continue;
            }
            Map<String, List<Operation>> owed = history.ofTopic(Type.SEND, group.topic()).stream()
                    .filter(send -> send.startMicros() >= fromMicros && send.offset() >= 0)
                    .filter(send -> DeliveryRules.isVisibleAtOnce(send) && RoutingRules.matches(group, send))
                    .filter(send -> DeliveryRules.isOwed(history, group, send))
                    .collect(Collectors.groupingBy(Operation::partition));
            owed.forEach((partition, sends) -> {
                if (sends.get(0).endMicros() <= fromMicros + LIMIT_MICROS
                        && sends.stream()
                                .flatMap(send -> history.deliveries(group.group(), send.id()).stream())
                                .noneMatch(delivery -> delivery.endMicros() <= toMicros)) {
                    stalled.add("group " + group.group() + " in " + partition);
                }
            });
        }
        return stalled;
    }

    private static Set<String> stalledActors(History history, long fromMicros, long toMicros) {
        Set<String> stalled = new TreeSet<>(Set.of(REPLICAS));
        Set<String> resumed = new HashSet<>();
        Set<String> newMessages = new HashSet<>();
        history.stream(Type.SEND, Type.PREPARE, Type.JOINED_SEND).forEach(send -> {
            stalled.add(send.actor());
            if (send.startMicros() >= fromMicros) {
                newMessages.add(send.id());
                if (send.isOk() && send.endMicros() <= toMicros) {
                    resumed.add(send.actor());
                }
            }
        });
        // A processor may own no partition, so only the groups that read its outputs show its progress.
        history.stream(Type.TRANSACTIONAL_SEND, Type.POSTING)
                .filter(output -> output.startMicros() >= fromMicros)
                .forEach(output -> newMessages.add(output.id()));
        history.subscriptions().forEach(group -> stalled.add("group " + group.group()));
        history.stream(Type.DELIVER)
                .filter(delivery -> delivery.endMicros() <= toMicros && newMessages.contains(delivery.id()))
                .forEach(delivery -> resumed.add("group " + delivery.group()));
        if (!history.all(Type.JOINED_SEND).isEmpty() && !Impact.isInDatabase(history)) {
            stalled.add(OUTBOX);
            if (history.stream(Type.DELIVER)
                    .anyMatch(delivery -> delivery.endMicros() <= toMicros
                            && newMessages.contains(delivery.id())
                            && !history.ofMessage(Type.JOINED_SEND, delivery.id())
                                    .isEmpty())) {
                resumed.add(OUTBOX);
            }
        }
        if (history.stream(Type.IN_SYNC).anyMatch(check -> check.overlaps(fromMicros, toMicros))) {
            resumed.add(REPLICAS);
        }
        history.stream(Type.UNTIMED)
                .forEach(untimed ->
                        stalled.remove(untimed.group().isEmpty() ? untimed.actor() : "group " + untimed.group()));
        stalled.removeAll(resumed);
        return stalled;
    }
}

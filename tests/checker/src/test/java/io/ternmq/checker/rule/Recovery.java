package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Whether the system works again. A sender has resumed once a new send succeeds, a group once it receives a new
 * message, an outbox once a group receives a new message from it, and the replicas once they are in sync.
 */
public final class Recovery {
    static final long LIMIT_MICROS = 30 * SECOND_MICROS;
    private static final String REPLICAS = "the replicas";
    private static final String OUTBOX = "the outbox";

    private Recovery() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.RECOVERY)
                .filter(period -> period.endMicros() != Operation.NEVER)
                .filter(period -> period.endMicros() - period.startMicros() > LIMIT_MICROS)
                .flatMap(period -> {
                    Set<String> stalled = stalled(history, period.startMicros(), period.startMicros() + LIMIT_MICROS);
                    return stalled.isEmpty()
                            ? Stream.empty()
                            : Stream.of(Violation.of("not resumed within 30 s of healing: " + stalled, period));
                });
    }

    /** Returns the senders and groups that made no progress in the period, and the replicas if they made none. */
    public static Set<String> stalled(History history, long fromMicros, long toMicros) {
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

package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** How many messages of a fair key a group's consumers hold at once. */
final class FairRules {
    /** Each process of a database queue reads a new limit with its next heartbeat. */
    private static final long ADOPTION_MICROS = 5 * SECOND_MICROS;

    private FairRules() {}

    static Stream<Violation> concurrency(History history) {
        return history.subscriptions().stream()
                .flatMap(group -> history.stream(Type.LIMIT_KEYS)
                        .filter(limit -> limit.group().equals(group.group()))
                        .limit(1)
                        .flatMap(limit -> excesses(history, group, limit).stream()));
    }

    private static List<Violation> excesses(History history, Operation group, Operation limit) {
        List<Operation> holds = history.ofTopic(Type.HOLD, group.topic()).stream()
                .filter(hold -> leasedMicros(hold) > limit.endMicros() + ADOPTION_MICROS)
                .sorted(Comparator.comparingLong(Operation::startMicros))
                .toList();
        List<Violation> violations = new ArrayList<>();
        List<Operation> open = new ArrayList<>();
        for (Operation next : holds) {
            open.removeIf(hold -> hold.endMicros() <= next.startMicros());
            open.add(next);
            List<Operation> ofKey = new ArrayList<>(open);
            ofKey.removeIf(hold -> !hold.key().equals(next.key()));
            if (ofKey.size() > limit.value()) {
                ofKey.removeIf(hold -> mayHaveExpired(history, hold, group.value(), next.startMicros()));
            }
            if (ofKey.size() > limit.value()) {
                violations.add(Violation.of("a fair key had " + ofKey.size() + " leases at once", ofKey, limit));
            }
        }
        return violations;
    }

    private static long leasedMicros(Operation hold) {
        return hold.startMicros() - hold.value();
    }

    /** Applies the exceptions of {@link Rule#LEASES}, and no others. */
    private static boolean mayHaveExpired(History history, Operation hold, long leaseMicros, long atMicros) {
        Operation.Builder same = Operation.of(hold.actor(), Type.DELIVER).at(hold.partition(), hold.offset());
        return DeliveryRules.mayHaveEnded(
                history,
                same.build(hold.outcome(), leasedMicros(hold), hold.startMicros()),
                same.build(hold.outcome(), atMicros, atMicros),
                leaseMicros);
    }
}

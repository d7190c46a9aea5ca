package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.stream.Stream;

/** A group's progress survives every crash. */
final class OffsetRules {
    /** By then, a message whose acknowledgement was lost has been delivered again: leases last at most 10 s. */
    private static final long SETTLED_MICROS = 20 * SECOND_MICROS;

    private OffsetRules() {}

    static Stream<Violation> violations(History history) {
        return Stream.concat(
                history.stream(Type.OFFSET_FETCH).filter(Operation::isOk).flatMap(fetch -> fetched(history, fetch)),
                history.subscriptions().stream()
                        .filter(group -> group.value() == 0 && !Trait.OWN_OFFSETS.isIn(group))
                        .flatMap(group -> handled(history, group)));
    }

    static Stream<Operation> commits(History history, Operation fetch) {
        return history.ofTopic(Type.OFFSET_COMMIT, fetch.topic()).stream()
                .filter(commit -> commit.group().equals(fetch.group())
                        && commit.partition().equals(fetch.partition()));
    }

    private static Stream<Violation> fetched(History history, Operation fetch) {
        return commits(history, fetch)
                .filter(commit -> commit.precedes(fetch))
                .reduce((earlier, later) -> later)
                .filter(last -> commits(history, fetch)
                        .filter(commit -> commit.offset() == fetch.offset() && !commit.isFailed())
                        .allMatch(commit -> commit.precedes(last) && !Retries.mayLeaveAttempt(history, commit)))
                .map(last -> Violation.of("a committed offset was lost", last, fetch))
                .stream();
    }

    /** For the clients that acknowledge by themselves, only a redelivery shows a loss. */
    private static Stream<Violation> handled(History history, Operation group) {
        return history.ofTopic(Type.DELIVER, group.topic()).stream()
                .filter(first -> first.isOk() && first.group().equals(group.group()))
                .flatMap(first -> DeliveryRules.redeliveries(history, first)
                        .filter(first::precedes)
                        .limit(1)
                        .filter(again -> isSettled(history, first, again))
                        .map(again -> Violation.of("a group lost its progress", first, again)));
    }

    private static boolean isSettled(History history, Operation first, Operation again) {
        long settledMicros = first.endMicros() + SETTLED_MICROS;
        return again.endMicros() > settledMicros
                && !DeliveryRules.areCommitsLost(history, first, again)
                && !new Impact(history, first.shard(), first.startMicros(), settledMicros)
                        .isImpaired(first.machine(), again.machine())
                && new Impact(history, first.shard(), settledMicros, again.endMicros()).hasNewLeader();
    }
}

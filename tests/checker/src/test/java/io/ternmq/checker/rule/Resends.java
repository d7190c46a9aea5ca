package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.List;

/** What the resend of a dead letter explains. The operator resends each letter right after it has recorded it. */
final class Resends {
    /** The history does not record the end of a resend. It takes no longer unless a fault has begun by then. */
    private static final long RESEND_MICROS = 5 * SECOND_MICROS;

    private Resends() {}

    static List<Operation> before(History history, Operation seen) {
        return history.ofMessage(Type.DEAD_LETTER, seen.id()).stream()
                .filter(letter -> letter.startMicros() <= seen.endMicros())
                .toList();
    }

    /**
     * Returns whether two operations with the same offset may concern different copies. After the only resend, a group
     * gets only the new copy, unless a fault has held the original up or has repeated the resend.
     */
    static boolean maySeparate(History history, Operation first, Operation again) {
        List<Operation> letters = before(history, again).stream()
                .filter(letter -> letter.group().equals(first.group()))
                .toList();
        return letters.size() > 1
                || letters.stream()
                        .anyMatch(letter -> letter.startMicros() > first.endMicros()
                                || hasMetFault(history, letter, first.machine()));
    }

    /** Each resend may store one more copy, and one that has met a fault any number. */
    static boolean mayExplain(History history, List<Operation> copies) {
        List<Operation> letters =
                history.ofMessage(Type.DEAD_LETTER, copies.get(0).id());
        return copies.size() <= 1 + letters.size()
                || letters.stream().anyMatch(letter -> hasMetFault(history, letter, letter.machine()));
    }

    private static boolean hasMetFault(History history, Operation letter, String client) {
        return history.sendsOf(letter.id()).stream()
                .map(send -> new Impact(
                        history, Operation.ANY_SHARD, send.startMicros(), letter.endMicros() + RESEND_MICROS))
                .anyMatch(impact -> impact.isAnyRouteImpaired(client) || impact.isAnyRouteImpaired(letter.machine()));
    }
}

package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A user without rights neither sends nor receives. */
final class AccessRules {
    /** For a change to reach all nodes. */
    static final long SPREAD_MICROS = 3 * SECOND_MICROS;

    private static final long STEP_MICROS = SECOND_MICROS / 4;

    private AccessRules() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.REVOKE)
                .filter(Operation::isOk)
                .flatMap(revocation -> history.stream(Type.SEND, Type.DELIVER)
                        .filter(access -> access.isOk() && access.actor().equals(revocation.key()))
                        .filter(access -> history.sendsOf(access.id()).stream()
                                .allMatch(send -> isInEffect(history, revocation, send, access)))
                        .map(access -> Violation.of("a user had access after a revocation", revocation, access)));
    }

    /** The first shard stores the users, so its leader cannot miss a change. The leader of another shard can. */
    private static boolean isInEffect(History history, Operation revocation, Operation send, Operation access) {
        long latestMicros = send.startMicros() - SPREAD_MICROS;
        if (latestMicros <= revocation.endMicros()) {
            return false;
        }
        Set<String> informed = new Impact(history, 0, revocation.startMicros(), revocation.endMicros()).leaders();
        return access.shard() == 0
                || new Impact(history, access.shard(), send.startMicros(), access.endMicros())
                        .leaders().stream()
                                .allMatch(node -> informed.equals(Set.of(node))
                                        || hadTimeToLearn(history, node, revocation.endMicros(), latestMicros));
    }

    private static boolean hadTimeToLearn(History history, String node, long earliestMicros, long latestMicros) {
        return LongStream.iterate(earliestMicros, from -> from < latestMicros, from -> from + STEP_MICROS)
                .anyMatch(from -> !new Impact(history, 0, from, from + SPREAD_MICROS).mayLag(node));
    }
}

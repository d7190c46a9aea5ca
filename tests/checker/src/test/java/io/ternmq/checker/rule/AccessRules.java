package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.stream.Stream;

/** A user without rights neither sends nor receives. */
final class AccessRules {
    /** For a change to reach all nodes. */
    private static final long SPREAD_MICROS = 3 * SECOND_MICROS;

    private AccessRules() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.REVOKE).filter(Operation::isOk).flatMap(revocation -> {
            long fromMicros = effectiveMicros(history, revocation);
            return history.stream(Type.SEND, Type.DELIVER)
                    .filter(access -> access.isOk() && access.actor().equals(revocation.key()))
                    .filter(access ->
                            history.sendsOf(access.id()).stream().allMatch(send -> send.startMicros() > fromMicros))
                    .map(access -> Violation.of("a user had access after a revocation", revocation, access));
        });
    }

    /** A fault can keep the change from a node until the replicas are in sync again. */
    private static long effectiveMicros(History history, Operation revocation) {
        return Stream.concat(Stream.of(revocation), history.stream(Type.IN_SYNC).filter(revocation::precedes))
                .filter(event -> history.stream(Type.FAULT, Type.ELECTION)
                        .noneMatch(fault -> fault.overlaps(event.startMicros(), event.endMicros() + SPREAD_MICROS)))
                .filter(event ->
                        event.type() == Type.IN_SYNC || !history.isDisturbed(event.startMicros(), event.endMicros()))
                .mapToLong(event -> event.endMicros() + SPREAD_MICROS)
                .min()
                .orElse(Operation.NEVER);
    }
}

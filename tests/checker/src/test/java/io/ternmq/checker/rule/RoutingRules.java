package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.stream.Stream;

/** Which consumers may get a message. */
final class RoutingRules {
    /** A consumer that lost its connection has so long to open its lane again. */
    private static final long RECONNECT_MICROS = 30 * SECOND_MICROS;

    private RoutingRules() {}

    static boolean matches(Operation group, Operation send) {
        return send.fields().entrySet().containsAll(group.fields().entrySet());
    }

    static Stream<Violation> filters(History history) {
        return history.subscriptions().stream()
                .filter(group -> !group.fields().isEmpty())
                .flatMap(group -> history.ofTopic(Type.SEND, group.topic()).stream()
                        .filter(send -> !matches(group, send))
                        .flatMap(send -> history.deliveries(group.group(), send.id()).stream()
                                .map(delivery -> Violation.of(
                                        "a message passed the filter " + group.fields(), send, delivery))));
    }

    static Stream<Violation> lanes(History history) {
        return history.stream(Type.DELIVER)
                .flatMap(delivery -> history.ofMessage(Type.SEND, delivery.id()).stream()
                        .filter(send -> !send.field(Field.LANE).equals(delivery.key()))
                        .filter(send -> !delivery.key().isEmpty() || isOpen(history, send, delivery))
                        .map(send -> Violation.of(
                                "a message of the lane '" + send.field(Field.LANE) + "' reached another consumer",
                                send,
                                delivery)));
    }

    private static boolean isOpen(History history, Operation send, Operation delivery) {
        List<Operation> inLane = history.ofTopic(Type.DELIVER, send.topic()).stream()
                .filter(earlier -> earlier.key().equals(send.field(Field.LANE))
                        && earlier.partition().equals(delivery.partition())
                        && earlier.precedes(send))
                .toList();
        if (inLane.isEmpty()) {
            return false;
        }
        var impact = new Impact(history, delivery.shard(), send.startMicros() - RECONNECT_MICROS, delivery.endMicros());
        // A server keeps a lane open for that long after a poll, whatever else happens.
        boolean wasPolled = !Impact.isInDatabase(history)
                && inLane.stream()
                        .flatMap(earlier -> history.sendsOf(earlier.id()).stream()
                                .filter(sent -> !DeliveryRules.areCommitsLost(history, sent, delivery)))
                        .anyMatch(sent ->
                                delivery.endMicros() - sent.startMicros() + impact.skippedMicros() < RECONNECT_MICROS);
        return wasPolled
                || (impact.skippedMicros() == 0
                        && inLane.stream()
                                .map(Operation::machine)
                                .distinct()
                                .anyMatch(consumer -> !impact.isImpaired(consumer)));
    }
}

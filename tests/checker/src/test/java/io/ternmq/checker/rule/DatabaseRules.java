package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A queue in a database commits together with the application's tables, even if a failover loses commits. */
final class DatabaseRules {
    private DatabaseRules() {}

    static Stream<Violation> outbox(History history) {
        Map<String, Map<String, List<Operation>>> contents = new HashMap<>();
        return history.stream(Type.JOINED_SEND).flatMap(send -> {
            boolean hasMessage = contents.computeIfAbsent(send.topic(), topic -> content(history, topic))
                    .containsKey(send.id());
            boolean hasRow = contents.computeIfAbsent(send.key(), table -> content(history, table))
                    .containsKey(send.id());
            if (hasMessage != hasRow && (hasRow || !mayOutliveItsTransaction(history, send))) {
                return Stream.of(Violation.of(hasRow ? "a row lacks its message" : "a message lacks its row", send));
            }
            return send.isOk() && !hasMessage
                    ? Stream.of(Violation.of("a committed transaction is missing", send))
                    : Stream.empty();
        });
    }

    /** A server keeps what an outbox has relayed, even if the database then loses the transaction. */
    private static boolean mayOutliveItsTransaction(History history, Operation send) {
        return !Impact.isInDatabase(history) && DeliveryRules.areCommitsLost(history, send, send);
    }

    static Stream<Violation> exactlyOnce(History history) {
        return history.subscriptions().stream().filter(Trait.IDEMPOTENT::isIn).flatMap(group -> {
            Map<String, List<Operation>> rows = content(history, group.group());
            return content(history, group.topic()).values().stream()
                    .map(copies -> copies.get(0))
                    .flatMap(stored -> {
                        int count = rows.getOrDefault(stored.id(), List.of()).size();
                        List<Operation> deliveries = history.deliveries(group.group(), stored.id());
                        return count == 1 || (count == 0 && areCommitsLost(history, deliveries))
                                ? Stream.empty()
                                : Stream.of(
                                        Violation.of("a message was applied " + count + " times", deliveries, stored));
                    });
        });
    }

    /** An acknowledgement can outlive its handler's commit in an asynchronous failover; see docs/operate/databases.md. */
    private static boolean areCommitsLost(History history, List<Operation> deliveries) {
        return !deliveries.isEmpty()
                && deliveries.stream()
                        .allMatch(delivery -> history.stream(Type.LOST_COMMITS)
                                .anyMatch(loss -> delivery.overlaps(loss.startMicros(), loss.endMicros())));
    }

    private static Map<String, List<Operation>> content(History history, String name) {
        return history.finalRead(name).stream()
                .flatMap(read -> history.results(read).stream())
                .collect(groupingBy(Operation::id));
    }
}

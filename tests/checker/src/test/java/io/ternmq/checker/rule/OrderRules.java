package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The order of the messages of an ordering key. Copies and redeliveries may come later, so only the first counts. */
final class OrderRules {
    private OrderRules() {}

    static Stream<Violation> storedOrder(History history) {
        return StorageRules.finalReads(history).flatMap(read -> {
            Map<String, Operation> first = firstCopies(history, read);
            return consecutiveSends(history, read.topic(), send -> true, (earlier, later) -> {
                Operation a = first.get(earlier.id());
                Operation b = first.get(later.id());
                if (a == null || b == null) {
                    return Stream.empty();
                }
                boolean isInOrder = a.partition().equals(b.partition())
                        ? a.offset() < b.offset()
                        : mayHaveMoved(history, earlier, later);
                return isInOrder
                        ? Stream.empty()
                        : Stream.of(Violation.of("a key's messages are stored out of order", earlier, later, a, b));
            });
        });
    }

    /** One actor sends all messages of an ordering key, each in a transaction of its own. */
    static Stream<Violation> relayedOrder(History history) {
        return StorageRules.finalReads(history).flatMap(read -> {
            Map<String, Operation> first = firstCopies(history, read);
            return history.ofTopic(Type.JOINED_SEND, read.topic()).stream()
                    .filter(send ->
                            send.isOk() && !send.field(Field.ORDERING_KEY).isEmpty())
                    .filter(send -> first.containsKey(send.id()))
                    .collect(groupingBy(send -> send.field(Field.ORDERING_KEY)))
                    .values()
                    .stream()
                    .flatMap(sends -> IntStream.range(1, sends.size()).boxed().flatMap(i -> {
                        Operation a = first.get(sends.get(i - 1).id());
                        Operation b = first.get(sends.get(i).id());
                        return a.partition().equals(b.partition()) && a.offset() < b.offset()
                                ? Stream.empty()
                                : Stream.of(Violation.of(
                                        "a key's messages are relayed out of order",
                                        sends.get(i - 1),
                                        sends.get(i),
                                        a,
                                        b));
                    }));
        });
    }

    private static Map<String, Operation> firstCopies(History history, Operation read) {
        return history.results(read).stream()
                .collect(toMap(Operation::id, stored -> stored, (a, b) -> a.offset() < b.offset() ? a : b));
    }

    static Stream<Violation> pipelinedOrder(History history) {
        return history.stream(Type.READ)
                .filter(read -> read.isOk() && history.hasTrait(read.topic(), Trait.PIPELINED))
                .flatMap(read -> {
                    Map<String, Operation> first = firstCopies(history, read);
                    return neighbours(history, read.topic(), send -> true, (earlier, later) -> {
                        Operation a = first.get(earlier.id());
                        Operation b = first.get(later.id());
                        return a == null
                                        || b == null
                                        || (a.partition().equals(b.partition()) && a.offset() < b.offset())
                                        || Retries.mayFollowFault(history, earlier, a.shard())
                                ? Stream.empty()
                                : Stream.of(
                                        Violation.of("pipelined sends are stored out of order", earlier, later, a, b));
                    });
                });
    }

    /** A key moves only when the partition count changes. A change with an unknown outcome may take effect late. */
    private static boolean mayHaveMoved(History history, Operation earlier, Operation later) {
        return history.ofTopic(Type.SET_PARTITIONS, later.topic()).stream()
                .anyMatch(change -> change.overlaps(earlier.startMicros(), later.endMicros())
                        || (change.outcome() == Outcome.UNKNOWN && change.startMicros() <= later.endMicros()));
    }

    static Stream<Violation> deliveryOrder(History history) {
        return history.subscriptions().stream()
                .filter(Trait.ORDERED::isIn)
                .flatMap(group -> consecutiveSends(
                        history,
                        group.topic(),
                        send -> RoutingRules.matches(group, send),
                        (earlier, later) -> overtaking(history, group, earlier, later)));
    }

    private static Stream<Violation> overtaking(History history, Operation group, Operation earlier, Operation later) {
        List<Operation> ofLater = history.deliveries(group.group(), later.id());
        if (ofLater.isEmpty() || !DeliveryRules.isOwed(history, group, earlier)) {
            return Stream.empty();
        }
        Operation delivery = ofLater.get(0);
        List<Operation> ofEarlier = history.deliveries(group.group(), earlier.id());
        return ofEarlier.stream().anyMatch(handled -> handled.isOk() && handled.endMicros() <= delivery.endMicros())
                ? Stream.empty()
                : Stream.of(Violation.of(
                        "a message overtook an earlier one with the same key", ofEarlier, earlier, later, delivery));
    }

    /** Checks each pair of acknowledged sends that follow each other with the same key. */
    private static Stream<Violation> consecutiveSends(
            History history,
            String topic,
            Predicate<Operation> selection,
            BiFunction<Operation, Operation, Stream<Violation>> check) {
        return neighbours(
                history,
                topic,
                selection,
                (earlier, later) -> earlier.precedes(later) || areSequenced(history, earlier, later)
                        ? check.apply(earlier, later)
                        : Stream.empty());
    }

    /** An idempotent producer also keeps the order of sends that are in flight together. */
    private static boolean areSequenced(History history, Operation earlier, Operation later) {
        return earlier.actor().equals(later.actor()) && Retries.isIdempotent(history, later);
    }

    /** Like {@link #consecutiveSends}, with all pairs that overlap. */
    private static Stream<Violation> neighbours(
            History history,
            String topic,
            Predicate<Operation> selection,
            BiFunction<Operation, Operation, Stream<Violation>> check) {
        return history.ofTopic(Type.SEND, topic).stream()
                .filter(send -> send.isOk() && !send.key().isEmpty() && selection.test(send))
                .collect(groupingBy(Operation::key))
                .values()
                .stream()
                .flatMap(sends -> IntStream.range(1, sends.size())
                        .boxed()
                        .flatMap(i -> check.apply(sends.get(i - 1), sends.get(i))));
    }
}

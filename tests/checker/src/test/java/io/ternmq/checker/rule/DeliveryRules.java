package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What a group receives. */
final class DeliveryRules {
    /** A database queue may lose the acknowledgements of the five seconds before a crash, and a server of one. */
    private static final long UNSAVED_MICROS = 6 * SECOND_MICROS;

    /** A database queue computes deadlines from an estimate of the database's time. */
    static final long CLOCK_ERROR_MICROS = SECOND_MICROS / 10;

    private DeliveryRules() {}

    static Stream<Violation> atLeastOnce(History history) {
        return history.subscriptions().stream().flatMap(group -> {
            Set<String> stored = history.finalRead(group.topic())
                    .map(read -> StorageRules.ids(history.results(read)))
                    .orElse(Set.of());
            Set<String> reported = new HashSet<>();
            return Stream.of(Type.SEND, Type.PREPARE, Type.JOINED_SEND, Type.TRANSACTIONAL_SEND, Type.POSTING)
                    .flatMap(type -> history.ofTopic(type, group.topic()).stream())
                    .filter(send -> RoutingRules.matches(group, send))
                    .filter(send -> stored.contains(send.id()) || isVisibleAtOnce(send))
                    .filter(send -> history.deliveries(group.group(), send.id()).stream()
                            .noneMatch(Operation::isOk))
                    .filter(send -> isOwed(history, group, send) && reported.add(send.id()))
                    .map(send -> Violation.of(
                            "the group " + group.group() + " never handled a message",
                            history.deliveries(group.group(), send.id()),
                            send));
        });
    }

    private static boolean isVisibleAtOnce(Operation send) {
        return send.type() == Type.SEND && send.isOk() && send.value() == 0;
    }

    /** Other groups start at the next message of each partition. They have done so before the first fault. */
    static boolean isOwed(History history, Operation group, Operation send) {
        return Trait.FROM_EARLIEST.isIn(group)
                || history.stream(Type.FAULT).limit(1).anyMatch(first -> first.startMicros() < send.startMicros());
    }

    static Stream<Violation> leases(History history) {
        return history.subscriptions().stream()
                .filter(group -> group.value() > 0)
                .flatMap(group -> Stream.concat(
                        history.ofTopic(Type.ACK, group.topic()).stream()
                                .filter(ack -> ack.isOk() && ack.group().equals(group.group()))
                                .flatMap(ack -> afterAck(history, ack)),
                        history.ofTopic(Type.DELIVER, group.topic()).stream()
                                .filter(lease -> lease.outcome() == Outcome.UNKNOWN
                                        && lease.group().equals(group.group()))
                                .flatMap(lease -> duringLease(history, lease, group.value()))));
    }

    private static Stream<Violation> afterAck(History history, Operation ack) {
        return redeliveries(history, ack)
                .filter(ack::precedes)
                .filter(again ->
                        !history.isDisturbed(ack.startMicros() - SECOND_MICROS, ack.endMicros() + UNSAVED_MICROS))
                .filter(again -> history.stream(Type.LOST_COMMITS)
                        .noneMatch(failover -> failover.overlaps(ack.startMicros(), again.endMicros())))
                .map(again -> Violation.of("an acknowledged message was delivered again", ack, again));
    }

    private static Stream<Violation> duringLease(History history, Operation lease, long leaseMicros) {
        long expiryMicros = lease.startMicros() + leaseMicros - CLOCK_ERROR_MICROS;
        return redeliveries(history, lease)
                .filter(again -> again.endMicros() > lease.endMicros() && again.endMicros() < expiryMicros)
                .filter(again -> !history.isDisturbed(lease.startMicros() - SECOND_MICROS, expiryMicros))
                .map(again -> Violation.of("a leased message was delivered again", lease, again));
    }

    /** Leaves out other copies of the message, and dead letters that were resent. */
    private static Stream<Operation> redeliveries(History history, Operation first) {
        if (first.offset() < 0
                || !history.ofMessage(Type.DEAD_LETTER, first.id()).isEmpty()) {
            return Stream.empty();
        }
        return history.deliveries(first.group(), first.id()).stream()
                .filter(again -> again.partition().equals(first.partition()) && again.offset() == first.offset());
    }

    static Stream<Violation> shareOffsets(History history) {
        return history.subscriptions().stream()
                .filter(Trait.SHARE_GROUP::isIn)
                .flatMap(group -> history.ofTopic(Type.SEND, group.topic()).stream()
                        .filter(send -> send.isOk() && send.offset() >= 0)
                        .flatMap(send -> history.deliveries(group.group(), send.id()).stream()
                                .filter(delivery -> !delivery.partition().equals(send.partition())
                                        || delivery.offset() != send.offset())
                                .map(delivery -> Violation.of(
                                        "a share consumer got a record at another offset", send, delivery))));
    }

    static Stream<Violation> attemptLimit(History history) {
        return history.stream(Type.DEAD_LETTER).flatMap(letter -> {
            List<Operation> sends = history.sendsOf(letter.id());
            List<Operation> attempts = history.deliveries(letter.group(), letter.id()).stream()
                    .filter(Operation::isFailed)
                    .toList();
            boolean isUndisturbed = sends.size() == 1
                    && sends.get(0).isOk()
                    && !history.isDisturbed(sends.get(0).startMicros(), letter.endMicros() + UNSAVED_MICROS);
            List<Operation> before = attempts.stream()
                    .filter(attempt -> attempt.endMicros() < letter.endMicros())
                    .toList();
            // Each copy of a retried send has its own attempts.
            boolean isExact = sends.stream().noneMatch(StorageRules::isSlow);
            return isUndisturbed && (isExact ? before.size() != letter.value() : before.size() < letter.value())
                    ? Stream.of(Violation.of(
                            "a message became a dead letter after " + before.size() + " attempts", before, letter))
                    : Stream.empty();
        });
    }
}

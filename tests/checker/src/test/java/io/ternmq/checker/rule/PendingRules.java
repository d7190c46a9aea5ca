package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Messages that are stored before they are visible: delayed and transactional ones. */
final class PendingRules {
    private PendingRules() {}

    static Stream<Violation> delays(History history) {
        Stream<Violation> early = history.stream(Type.SEND)
                .filter(send -> send.value() > 0)
                .flatMap(send -> appearances(history, send)
                        .filter(seen -> isEarly(history, send, seen))
                        .map(seen -> Violation.of("a delayed message arrived early", send, seen)));
        Stream<Violation> cancelled = history.stream(Type.CANCEL)
                .filter(cancel -> cancel.isOk() && (!cancel.key().isEmpty() || !mayHaveCopies(history, cancel)))
                .flatMap(cancel -> appearances(history, cancel)
                        .limit(1)
                        .map(seen -> Violation.of(
                                "a cancelled message arrived", history.sendsOf(cancel.id()), cancel, seen)));
        return Stream.concat(early, cancelled);
    }

    /** Once a topic has been extended, a message may wait in one shard and arrive in another. */
    private static boolean isEarly(History history, Operation send, Operation seen) {
        long earlyMicros = send.startMicros() + send.value() - seen.endMicros();
        return earlyMicros > 0
                && earlyMicros
                        > DeliveryRules.clockErrorMicros(
                                history,
                                history.ofTopic(Type.SET_PARTITIONS, send.topic())
                                                .isEmpty()
                                        ? seen.shard()
                                        : Operation.ANY_SHARD,
                                send.startMicros(),
                                seen.endMicros());
    }

    /** A retried send can leave a second copy, which the receipt's handle does not name. */
    private static boolean mayHaveCopies(History history, Operation cancel) {
        return history.sendsOf(cancel.id()).stream()
                .anyMatch(send -> !send.isOk() || Retries.mayLeaveAttempt(history, send));
    }

    static Stream<Operation> appearances(History history, Operation of) {
        return Stream.concat(
                history.ofMessage(Type.DELIVER, of.id()).stream(), history.ofMessage(Type.STORED, of.id()).stream());
    }

    static Stream<Violation> isolation(History history) {
        return history.stream(Type.PREPARE).flatMap(prepare -> {
            List<Operation> decisions = history.ofMessage(Type.DECIDE, prepare.id());
            return appearances(history, prepare)
                    .filter(seen -> decisions.stream()
                            .noneMatch(decision -> decision.value() == 1 && decision.startMicros() < seen.endMicros()))
                    .limit(1)
                    .map(seen -> Violation.of("an uncommitted message is visible", decisions, prepare, seen));
        });
    }

    static Stream<Violation> pendingMessages(History history) {
        return StorageRules.finalReads(history).flatMap(read -> {
            Set<String> stored = StorageRules.ids(history.results(read));
            Stream<Violation> delayed = history.ofTopic(Type.SEND, read.topic()).stream()
                    .filter(send -> send.isOk() && send.value() > 0 && !stored.contains(send.id()))
                    .filter(send -> !mayBePostponed(history, send))
                    .filter(send ->
                            history.ofMessage(Type.CANCEL, send.id()).stream().allMatch(Operation::isFailed))
                    .map(send -> Violation.of(
                            "a delayed message never arrived", history.ofMessage(Type.CANCEL, send.id()), send));
            Stream<Violation> transactions = history.ofTopic(Type.PREPARE, read.topic()).stream()
                    .filter(prepare -> prepare.isOk() && !stored.contains(prepare.id()))
                    .flatMap(prepare -> unresolved(history, prepare));
            return Stream.concat(delayed, transactions);
        });
    }

    /** gRPC names a time of delivery, not a delay. A server whose clock is behind takes it for a longer delay. */
    private static boolean mayBePostponed(History history, Operation send) {
        return send.actor().endsWith("grpc")
                && new Impact(history, send.shard(), send.startMicros(), send.endMicros())
                        .clockJumps()
                        .anyMatch(jump -> -jump.value() * SECOND_MICROS > Recovery.LIMIT_MICROS);
    }

    private static Stream<Violation> unresolved(History history, Operation prepare) {
        List<Operation> decisions = history.ofMessage(Type.DECIDE, prepare.id());
        if (decisions.isEmpty()) {
            return Stream.of(Violation.of("no transaction checker was asked about an open transaction", prepare));
        }
        return decisions.get(0).value() == 1
                ? Stream.of(Violation.of("a committed transaction never arrived", decisions, prepare))
                : Stream.empty();
    }
}

package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The transactions of Kafka's producer. */
final class TransactionRules {
    private TransactionRules() {}

    static Stream<Violation> readCommitted(History history) {
        return history.stream(Type.TRANSACTIONAL_SEND).flatMap(send -> {
            List<Operation> commits = history.ofKey(Type.COMMIT, send.key());
            return PendingRules.appearances(history, send)
                    .filter(seen -> commits.stream().noneMatch(commit -> commit.startMicros() < seen.endMicros()))
                    .limit(1)
                    .map(seen -> Violation.of("an open or aborted record was read", steps(history, send), send, seen));
        });
    }

    static Stream<Violation> commitRetries(History history) {
        return history.stream(Type.COMMIT)
                .filter(commit -> commit.isFailed() && !SiteRules.mayBeInTail(history, commit))
                .flatMap(failed -> proofOfCommit(history, failed).stream()
                        .map(proof -> Violation.of("a commit that took effect was reported as failed", failed, proof)));
    }

    static Stream<Violation> fencing(History history) {
        return history.stream(Type.FENCE)
                .filter(Operation::isOk)
                .flatMap(fence -> proofOfCommit(history, fence).stream()
                        .map(proof -> Violation.of("a fenced producer committed", fence, proof)));
    }

    /** The producer ends the transaction the other way than the replayed request, which fails if that took effect. */
    static Stream<Violation> delayedEnd(History history) {
        return history.stream(Type.COMMIT, Type.ABORT)
                .filter(end ->
                        end.isFailed() && !history.ofKey(Type.REPLAY, end.key()).isEmpty())
                .filter(end -> !mayBeAbortedByServer(history, end))
                .map(end -> Violation.of("a delayed EndTxn ended the next transaction", steps(history, end)));
    }

    /** A fault can hold up an attempt to start the producer, which then fences it. */
    private static boolean mayBeAbortedByServer(History history, Operation end) {
        Operation begin = history.ofKey(Type.BEGIN, end.key()).get(0);
        var coordinator = new Impact(history, 0, begin.startMicros(), end.endMicros());
        return end.endMicros() - begin.startMicros() + coordinator.skippedMicros() >= begin.value()
                || coordinator.isImpaired(end.machine());
    }

    static Stream<Violation> offsets(History history) {
        List<Operation> located = history.topicsWith(Trait.TRANSACTIONAL)
                .flatMap(topic -> Stream.of(Type.TRANSACTIONAL_SEND, Type.DELIVER, Type.STORED)
                        .flatMap(type -> history.ofTopic(type, topic).stream()))
                .filter(Operation::isOk)
                .filter(record -> history.ofMessage(Type.TRANSACTIONAL_SEND, record.id()).stream()
                        .noneMatch(send -> SiteRules.mayBeInTail(history, send)))
                .toList();
        return Stream.concat(
                conflicts(located, Operation::id, StorageRules::position, "a record has two offsets"),
                conflicts(located, StorageRules::position, Operation::id, "two records have one offset"));
    }

    /** Reports the operations that have the same key but different values. */
    static Stream<Violation> conflicts(
            List<Operation> operations,
            Function<Operation, String> key,
            Function<Operation, String> value,
            String message) {
        return operations.stream().collect(groupingBy(key)).values().stream()
                .filter(same -> same.stream().map(value).distinct().count() > 1)
                .map(same -> Violation.of(message, same));
    }

    static Stream<Violation> atomicity(History history) {
        return history.topicsWith(Trait.TRANSACTIONAL)
                .flatMap(topic -> history.finalRead(topic).stream())
                .flatMap(read -> {
                    Set<String> stored = StorageRules.ids(history.results(read));
                    return history.ofTopic(Type.TRANSACTIONAL_SEND, read.topic()).stream()
                            .filter(send -> !stored.contains(send.id()))
                            .flatMap(send -> proofOfCommit(history, send).stream()
                                    .map(proof ->
                                            Violation.of("a committed transaction lacks a record", send, proof, read)));
                });
    }

    /** Returns an acknowledged commit of the step's transaction, or a read of one of its records. */
    private static Optional<Operation> proofOfCommit(History history, Operation step) {
        return Stream.concat(
                        history.ofKey(Type.COMMIT, step.key()).stream().filter(Operation::isOk),
                        history.ofKey(Type.TRANSACTIONAL_SEND, step.key()).stream()
                                .flatMap(send -> PendingRules.appearances(history, send)))
                .findFirst();
    }

    private static List<Operation> steps(History history, Operation step) {
        return Stream.of(Type.BEGIN, Type.REPLAY, Type.FENCE, Type.ABANDON, Type.COMMIT, Type.ABORT)
                .flatMap(type -> history.ofKey(type, step.key()).stream())
                .toList();
    }
}

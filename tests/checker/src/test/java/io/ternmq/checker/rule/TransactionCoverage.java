package io.ternmq.checker.rule;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Whether a run has put Kafka's transactions to the test. */
public final class TransactionCoverage {
    static final int TRANSFERS_MIN = 50;
    private static final List<Type> STEPS = List.of(Type.COMMIT, Type.ABORT, Type.FENCE, Type.ABANDON, Type.REPLAY);

    private TransactionCoverage() {}

    static Stream<Violation> violations(History history) {
        Stream<Violation> steps =
                missingSteps(history).stream().map(step -> Violation.of("no transaction had a successful " + step));
        return lacksTransfers(history)
                ? Stream.concat(
                        steps,
                        Stream.of(Violation.of("transfers committed from the first fault to the last: "
                                + transfersDuringFaults(history) + " (expected: at least " + TRANSFERS_MIN + ")")))
                : steps;
    }

    public static List<Type> missingSteps(History history) {
        return STEPS.stream()
                .filter(step -> hasProducers(history) && count(history, step) == 0)
                .toList();
    }

    public static boolean lacksTransfers(History history) {
        return hasTransfers(history) && transfersDuringFaults(history) < TRANSFERS_MIN;
    }

    /** Returns whether each topic of transactions has delivered a record. */
    public static boolean hasStarted(History history) {
        return history.topicsWith(Trait.TRANSACTIONAL)
                .noneMatch(topic -> history.ofTopic(Type.DELIVER, topic).isEmpty());
    }

    /** Returns a part of the summary line, or the empty string for a run without transactions. */
    public static String summary(History history) {
        String steps = "transactions "
                + STEPS.stream().map(step -> step + "=" + count(history, step)).toList() + ", ";
        List<Operation> faults = faults(history).toList();
        long underFault = transfers(
                history,
                (posting, delivery) ->
                        faults.stream().anyMatch(fault -> fault.overlaps(posting.startMicros(), delivery.endMicros())));
        String transfers =
                transfers(history, (posting, delivery) -> true) + " transfers (" + transfersDuringFaults(history)
                        + " from the first fault to the last, " + underFault + " overlapping one), ";
        return (hasProducers(history) ? steps : "") + (hasTransfers(history) ? transfers : "");
    }

    private static boolean hasProducers(History history) {
        return history.topicsWith(Trait.TRANSFORMED).anyMatch(topic -> !history.hasTrait(topic, Trait.TRANSFERS));
    }

    private static boolean hasTransfers(History history) {
        return history.topicsWith(Trait.TRANSFERS).findAny().isPresent();
    }

    private static long count(History history, Type step) {
        return history.stream(step)
                .filter(Operation::isOk)
                .map(Operation::key)
                .distinct()
                .count();
    }

    /** Transactions start only after an upgrade. */
    private static Stream<Operation> faults(History history) {
        return history.stream(Type.FAULT).filter(fault -> fault.startMicros() > history.upgradedMicros());
    }

    private static long transfersDuringFaults(History history) {
        LongSummaryStatistics times = faults(history)
                .flatMapToLong(fault -> LongStream.of(fault.startMicros(), fault.endMicros()))
                .summaryStatistics();
        return transfers(
                history,
                (posting, delivery) ->
                        posting.startMicros() >= times.getMin() && delivery.endMicros() <= times.getMax());
    }

    /** Counts the transfers of which both postings are selected. Each was committed before its first delivery. */
    private static long transfers(History history, BiPredicate<Operation, Operation> selection) {
        return history.stream(Type.POSTING)
                .filter(posting -> history.ofMessage(Type.DELIVER, posting.id()).stream()
                        .limit(1)
                        .anyMatch(delivery -> selection.test(posting, delivery)))
                .collect(Collectors.groupingBy(posting -> posting.field(Field.INPUT)))
                .values()
                .stream()
                .filter(postings -> postings.size() > 1)
                .count();
    }
}

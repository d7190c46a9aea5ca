package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Transfer;
import io.ternmq.checker.history.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Exactly-once processing, by a consume-transform-produce loop or by Kafka Streams. */
final class ProcessingRules {
    private static final int OUTPUTS_PER_INPUT = 2;

    private ProcessingRules() {}

    static Stream<Violation> duplicates(History history) {
        List<Operation> visible = history.stream(Type.TRANSACTIONAL_SEND, Type.POSTING)
                .filter(output ->
                        PendingRules.appearances(history, output).findAny().isPresent())
                .filter(output -> !SiteRules.mayBeInTail(history, output))
                .filter(output -> history.sendsOf(output.field(Field.INPUT)).stream()
                        .noneMatch(input -> SiteRules.mayReachBothSites(history, input)))
                .toList();
        return TransactionRules.conflicts(
                visible,
                output -> output.field(Field.INPUT) + " " + output.field(Field.KEY),
                Operation::id,
                "an input was processed twice");
    }

    static Stream<Violation> missing(History history) {
        Map<String, List<Operation>> outputs = stored(history, Trait.TRANSACTIONAL)
                .flatMap(output -> history.sendsOf(output.id()).stream())
                .collect(groupingBy(output -> output.field(Field.INPUT)));
        return stored(history, Trait.TRANSFORMED).flatMap(input -> {
            List<Operation> found = outputs.getOrDefault(input.id(), List.of());
            return found.size() < OUTPUTS_PER_INPUT
                    ? Stream.of(Violation.of("an input lacks an output", found, input))
                    : Stream.empty();
        });
    }

    private static Stream<Operation> stored(History history, Trait trait) {
        return history.topicsWith(trait)
                .flatMap(topic -> history.finalRead(topic).stream())
                .flatMap(read -> history.results(read).stream());
    }

    static Stream<Violation> balances(History history) {
        return history.stream(Type.POSTING).map(Operation::topic).distinct().flatMap(ledger -> {
            Map<String, List<Operation>> byReader =
                    new TreeMap<>(history.ofTopic(Type.DELIVER, ledger).stream().collect(groupingBy(Operation::group)));
            history.finalRead(ledger).ifPresent(read -> byReader.put("the final read", history.results(read)));
            return byReader.entrySet().stream().flatMap(reader -> audit(history, reader.getKey(), reader.getValue()));
        });
    }

    /** An account's postings are in one partition. A consumer may get them twice, and in any order. */
    private static Stream<Violation> audit(History history, String reader, List<Operation> records) {
        List<Operation> postings = records.stream()
                .sorted(Comparator.comparingLong(Operation::offset))
                .map(Operation::id)
                .distinct()
                .flatMap(id -> history.ofMessage(Type.POSTING, id).stream())
                .toList();
        List<Violation> violations = new ArrayList<>();
        Map<String, Long> balances = new HashMap<>();
        for (Operation posting : postings) {
            String account = posting.field(Field.KEY);
            long expected = balances.getOrDefault(account, Transfer.OPENING_BALANCE)
                    + Transfer.of(posting.field(Field.INPUT)).changeOf(account);
            if (posting.value() != expected) {
                violations.add(Violation.of(
                        reader + ": " + account + " holds " + posting.value() + " (expected: " + expected + ")",
                        posting));
            }
            balances.put(account, posting.value());
        }
        long surplus = balances.values().stream()
                .mapToLong(balance -> balance - Transfer.OPENING_BALANCE)
                .sum();
        if (surplus != 0) {
            violations.add(0, Violation.of(reader + ": the total changed by " + surplus));
        }
        return violations.stream();
    }
}

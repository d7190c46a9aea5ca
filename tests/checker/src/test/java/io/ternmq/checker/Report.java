package io.ternmq.checker;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.rule.BatchCoverage;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.rule.Rule;
import io.ternmq.checker.rule.TransactionCoverage;
import io.ternmq.checker.rule.Violation;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints the result of a run: a summary line, the faults, and the first violations of each rule. */
final class Report {
    private static final int VIOLATIONS_PER_RULE = 3;
    private static final int EVIDENCE_MAX = 8;

    private final Scenario scenario;
    private final long originMicros = Time.nowMicros();
    private final LocalTime origin = LocalTime.now(ZoneOffset.UTC);

    Report(Scenario scenario) {
        this.scenario = scenario;
    }

    void print(History history, Map<Rule, List<Violation>> violations) {
        Map<String, Long> fromBatches = BatchCoverage.countsByGroup(history);
        System.out.println(scenario.name() + ": " + history.all(Type.FAULT).size() + " faults, sends "
                + history.stream(Type.SEND, Type.PREPARE, Type.JOINED_SEND)
                        .collect(Collectors.groupingBy(Operation::outcome, TreeMap::new, Collectors.counting()))
                + ", " + history.all(Type.DELIVER).size() + " deliveries, "
                + (fromBatches.isEmpty() ? "" : "read from compressed batches " + fromBatches + ", ")
                + TransactionCoverage.summary(history) + "reached " + Goal.counts(history) + ", "
                + (Time.nowMicros() - originMicros) / Time.SECOND_MICROS + " s, broken rules " + violations.keySet());
        System.out.println("To repeat it: bench/check " + scenario);
        System.out.println("Workloads: " + Scenario.text(scenario.workloads()));
        System.out.println("Acknowledged sends and stored messages: "
                + history.stream(Type.CREATE_TOPIC)
                        .map(Operation::topic)
                        .distinct()
                        .flatMap(topic -> history.finalRead(topic).stream())
                        .map(read -> read.topic() + " "
                                + history.ofTopic(Type.SEND, read.topic()).stream()
                                        .filter(Operation::isOk)
                                        .count() + "/" + history.results(read).size())
                        .toList());
        System.out.println("Faults, in seconds since " + origin + " UTC:");
        history.stream(Type.FAULT, Type.RECOVERY, Type.LOST_COMMITS, Type.LOST_SITE, Type.TAIL, Type.RESTORE, Type.EXIT)
                .sorted(Comparator.comparingLong(Operation::startMicros))
                .forEach(this::print);
        violations.forEach((rule, broken) -> {
            System.out.println(rule + ": " + broken.size() + " violations");
            broken.stream().limit(VIOLATIONS_PER_RULE).forEach(violation -> {
                System.out.println("  " + violation.message());
                violation.evidence().stream()
                        .sorted(Comparator.comparingLong(Operation::startMicros))
                        .limit(EVIDENCE_MAX)
                        .forEach(this::print);
            });
        });
    }

    private void print(Operation operation) {
        System.out.println("    " + operation.describe(originMicros));
    }
}

package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A schedule that catches up on missed runs sends one message for each fire time. */
final class ScheduleRules {
    /** A read may lack the runs just before it. */
    private static final long LATENESS_MICROS = 5 * SECOND_MICROS;

    private ScheduleRules() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.SCHEDULE)
                .flatMap(schedule -> history.finalRead(schedule.topic()).stream()
                        .flatMap(read -> {
                            TreeMap<Instant, List<Operation>> runs = history.stream(Type.TICK)
                                    .filter(tick -> tick.key().equals(read.key()))
                                    .collect(groupingBy(
                                            tick -> Instant.parse(tick.field(Field.SCHEDULED_FOR)),
                                            TreeMap::new,
                                            Collectors.toList()));
                            Stream<Violation> repeated = runs.values().stream()
                                    .filter(ticks -> ticks.size() > 1)
                                    .map(ticks -> Violation.of("a schedule ran twice for one time", ticks));
                            // A jump skips more runs than a schedule catches up on, or slows the server's time.
                            return history.hasClockJumpBefore(read.endMicros())
                                    ? repeated
                                    : Stream.concat(repeated, skipped(schedule, read, runs));
                        }));
    }

    private static Stream<Violation> skipped(Operation schedule, Operation read, NavigableMap<Instant, ?> runs) {
        long due = (read.startMicros() - schedule.endMicros() - LATENESS_MICROS) / schedule.value();
        return LongStream.range(0, due)
                .filter(run -> runs.isEmpty()
                        || !runs.containsKey(runs.firstKey().plus(run * schedule.value(), ChronoUnit.MICROS)))
                .mapToObj(run -> Violation.of("a schedule skipped run " + run, schedule, read));
    }
}

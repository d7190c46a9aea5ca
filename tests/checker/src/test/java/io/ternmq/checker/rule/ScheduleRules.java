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
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A schedule that catches up on missed runs sends one message for each fire time. */
final class ScheduleRules {
    /** A read may lack the runs just before it. */
    private static final long LATENESS_MICROS = 5 * SECOND_MICROS;

    private static final int CATCH_UP_RUNS = 1_000;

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
                            return Stream.concat(repeated, skipped(history, schedule, read, runs.navigableKeySet()));
                        }));
    }

    /** Reports each gap between the creation and the read. Wrong clocks add runs before and after that period. */
    private static Stream<Violation> skipped(History history, Operation schedule, Operation read, Set<Instant> runs) {
        Instant created = Instant.parse(schedule.field(Field.SCHEDULED_FOR));
        long endMicros = read.startMicros() - LATENESS_MICROS;
        long[] times = LongStream.concat(
                        LongStream.of(schedule.endMicros(), endMicros),
                        runs.stream().mapToLong(run -> schedule.endMicros() + ChronoUnit.MICROS.between(created, run)))
                .filter(micros -> micros >= schedule.endMicros() && micros <= endMicros)
                .sorted()
                .toArray();
        return IntStream.range(1, times.length)
                .filter(i -> times[i] - times[i - 1] > schedule.value())
                .filter(i -> new Impact(history, 0, times[i - 1], times[i])
                        .clockJumps()
                        .noneMatch(jump -> jump.value() * SECOND_MICROS > CATCH_UP_RUNS * schedule.value()))
                .mapToObj(i -> Violation.of(
                        "a schedule skipped the run after "
                                + created.plus(times[i - 1] - schedule.endMicros(), ChronoUnit.MICROS),
                        schedule,
                        read));
    }
}

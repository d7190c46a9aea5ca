package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.retention.RetentionStatus;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.sql.Dialect;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs how long retention takes while one group holds many topics, beside as many that expire. */
@Tag("soak")
class ForgottenGroupTest {
    private static final Logger LOG = LoggerFactory.getLogger(ForgottenGroupTest.class);
    private static final int PARTITIONS = 2;
    private static final int TURNS_MAX = 20;

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, 1000", "MARIADB, 1000", "POSTGRESQL, 10000", "MARIADB, 10000"})
    void oneGroupHoldsManyTopics(DatabaseKind kind, int topics) {
        try (var rig = new RetentionRig(kind, "many" + topics + "_")) {
            try (TernMQ mq = rig.open()) {
                mq.admin().configureGroup("forgotten", UnaryOperator.identity());
            }
            fill(rig, topics);
            rig.age(Duration.ofDays(2));
            rig.turn();
            rig.age(Duration.ofDays(8));
            long held = (long) topics * PARTITIONS;
            String rows = "SELECT count(*) FROM " + Dialect.logTable(0);
            var status = new RetentionStatus(new RetentionRows(rig.dialect, RetentionRig.WEEK));

            long holdingMs = turnsUntil(
                    rig,
                    () -> rig.number(rows) == held
                            && rig.call(status::problems).stream()
                                    .anyMatch(problem -> problem.detail().contains(held + " messages")));
            assertThat(rig.call(status::problems)).hasSize(1);
            long turnMs = turnsUntil(rig, () -> true);
            try (TernMQ mq = rig.open()) {
                mq.admin().deleteGroup("forgotten");
            }
            long releasingMs = turnsUntil(rig, () -> rig.number(rows) == 0);

            assertThat(rig.call(status::problems)).isEmpty();
            LOG.warn(
                    "{}, {} held topics: {} ms to begin the hold, {} ms for each later turn, {} ms to delete afterwards",
                    kind,
                    topics,
                    holdingMs,
                    turnMs,
                    releasingMs);
        }
    }

    /** Creates twice as many topics with a message in each partition. The group consumes every second one. */
    private static void fill(RetentionRig rig, int topics) {
        rig.update("INSERT INTO tern_topic (name, partitions) VALUES "
                + IntStream.range(0, 2 * topics)
                        .mapToObj(i -> "('" + (i % 2 == 0 ? "held" : "free") + i + "', " + PARTITIONS + ")")
                        .collect(Collectors.joining(", ")));
        String numbers = IntStream.range(0, PARTITIONS)
                .mapToObj(no -> "SELECT " + no + " AS no")
                .collect(Collectors.joining(" UNION ALL "));
        boolean hasNext = rig.dialect.isMySql();
        rig.update("INSERT INTO tern_part (topic, no, log, first, earlier" + (hasNext ? ", next" : "")
                + ") SELECT t.id, n.no, 0, 0, ''" + (hasNext ? ", 1" : "") + " FROM tern_topic t CROSS JOIN (" + numbers
                + ") n ORDER BY t.id, n.no");
        rig.update(
                "INSERT INTO " + Dialect.logTable(0) + " (part, pos, id, sent_at, stored_at, props, body)"
                        + " SELECT id, 0, 'id', $now, $now, '{}', ? FROM tern_part",
                new byte[100]);
        rig.update(
                "INSERT INTO tern_claim (grp, part, epoch, done, mark, open, noted) SELECT g.id, p.id, 0, 0, 0, '', 0"
                        + " FROM tern_grp g CROSS JOIN tern_topic t JOIN tern_part p ON p.topic = t.id WHERE t.name LIKE 'held%'");
        if (!rig.dialect.isMySql()) {
            rig.update("ANALYZE tern_topic, tern_part, tern_grp, tern_claim, " + Dialect.logTable(0));
        }
    }

    private static long turnsUntil(RetentionRig rig, BooleanSupplier isDone) {
        long nanos = 0;
        int turns = 0;
        do {
            assertThat(++turns).isLessThanOrEqualTo(TURNS_MAX);
            long beganNanos = System.nanoTime();
            rig.turn();
            nanos += System.nanoTime() - beganNanos;
        } while (!isDone.getAsBoolean());
        return Duration.ofNanos(nanos).toMillis();
    }
}

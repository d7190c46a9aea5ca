package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several engines on the same tables stand for several processes. */
@Tag("soak")
class DatabaseSchedulesTest {

    private record Instance(JdbcEngine engine, TernMQ queue) implements AutoCloseable {
        @Override
        public void close() {
            queue.close();
        }
    }

    private static Instance open(String url) {
        JdbcEngine engine = JdbcProvider.engine(
                Address.parse(url), OpenOptions.NONE, JdbcSettings.of(Map.of("prefix", "cron_", "beat", "1s")));
        return new Instance(engine, EngineMQ.of(engine, OpenOptions.NONE));
    }

    private static ScheduleAdmin schedules(Instance process) {
        return process.engine().schedules().service();
    }

    private static ScheduleAdmin.Schedule every(String name, Duration interval) {
        return new ScheduleAdmin.Schedule(
                name,
                null,
                interval.toMillis(),
                0,
                MissedTicks.ALL,
                null,
                name,
                Map.of(PropertyNames.TAGS, "tern_\u0001"),
                new byte[] {0, 2, 2});
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void eachTickFiresOnceWhileProcessesCompeteAndTheLeaderStops(DatabaseKind kind) {
        DatabaseServer database = DatabaseServer.shared(kind);
        List<ReceivedMessage> received = new CopyOnWriteArrayList<>();
        try (Instance second = open(database.defaultUrl());
                Instance third = open(database.defaultUrl())) {
            second.queue().consumer("g").on("beat", received::add).start();
            try (Instance first = open(database.defaultUrl())) {
                schedules(first).put(every("beat", Duration.ofSeconds(1)));
                await().atMost(Duration.ofSeconds(25)).until(() -> {
                    database.execute("UPDATE cron_chore SET until = 0"); // each process believes that it is the leader
                    return received.size() >= 2;
                });
            }
            await().atMost(Duration.ofSeconds(25)).until(() -> received.size() >= 4);
            ScheduleAdmin.Status last = schedules(third).delete("beat");
            await().atMost(Duration.ofSeconds(25)).until(() -> received.size() >= last.sent());

            assertThat(received.stream()
                            .map(message -> Instant.parse(message.properties().get("SCHEDULED_FOR"))))
                    .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, last.sent())
                            .mapToObj(
                                    tick -> Instant.ofEpochMilli(last.schedule().startMs() + 1_000 * tick))
                            .toList());
            assertThat(received.get(0).body()).containsExactly(0, 2, 2);
            assertThat(received.get(0).tag()).contains("tern_\u0001");
        }
    }

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void concurrentChangesOfTwoProcessesAllCount(DatabaseKind kind) {
        String url = DatabaseServer.shared(kind).defaultUrl();
        try (Instance first = open(url);
                Instance second = open(url)) {
            schedules(first).put(every("report", Duration.ofDays(1)));
            schedules(second).pause("report");
            assertThat(schedules(first)
                            .put(every("report", Duration.ofDays(2)))
                            .schedule()
                            .paused())
                    .isTrue();

            List.of(first, second).parallelStream()
                    .forEach(process -> IntStream.range(0, 10)
                            .forEach(i -> schedules(process).run("report")));

            assertThat(schedules(second).delete("report").sent()).isEqualTo(20);
            await().atMost(Duration.ofSeconds(25))
                    .until(() ->
                            first.queue().admin().topic("report").orElseThrow().messages() == 20);
            assertThatThrownBy(() -> schedules(first).run("report"))
                    .isInstanceOf(AdminException.class)
                    .hasMessageContaining("schedule: report");
        }
    }
}

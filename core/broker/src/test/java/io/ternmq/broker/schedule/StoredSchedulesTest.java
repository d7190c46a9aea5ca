package io.ternmq.broker.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.CronForm;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.schedule.ScheduleService;
import io.ternmq.schedule.ScheduleStore;
import io.ternmq.schedule.legacy.ScheduleDefinitionText;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.ShardSettings.Flush;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Schedules that earlier versions accepted and stored. */
class StoredSchedulesTest {
    private static final EpochClock CLOCK =
            () -> Instant.parse("2027-01-15T00:00:00Z").toEpochMilli();

    @Test
    void allAreListedAndAMalformedOneShowsItsError(@TempDir Path directory) throws IOException {
        CommittedReplies replies = new CommittedReplies();
        ShardListener listener = new ShardListener() {
            @Override
            public void batchCompleted() {
                replies.flush();
            }
        };
        ShardSettings settings = ShardSettings.of(LogSettings.defaults(), Flush.ASYNC);
        ProduceOptions terms = new ProduceOptions(HostAddress.of(new byte[4], 1), "cluster", true);
        try (Shard shard =
                Shard.open(settings, DiskDirectory.open(directory), CLOCK, SystemNanoClock.INSTANCE, listener)) {
            shard.start();
            try (Broker broker = new Broker(shard, new Membership(SystemNanoClock.INSTANCE), replies, CLOCK);
                    ScheduleService scheduleService = ShardScheduleStore.service(broker, terms, null)) {
                ScheduleStore store = new ShardScheduleStore(broker, terms);
                store.put("malformed", stored("malformed", "0 0 8 3L * ?"));
                store.put("workday", stored("workday", "0 0 8 30W * ?"));

                List<ScheduleAdmin.Status> all = scheduleService.list();

                assertThat(all.get(0).next()).isEmpty();
                assertThat(all.get(0).waiting()).contains("day '3L' is not");
                assertThat(all.get(1).next())
                        .startsWith(Instant.parse("2027-01-29T08:00:00Z"), Instant.parse("2027-03-30T08:00:00Z"));
                ScheduleAdmin.Status replaced = scheduleService.put(new ScheduleAdmin.Schedule(
                        "malformed",
                        new ScheduleAdmin.CronTiming("0 0 8 L-3 * ?", CronForm.QUARTZ, "UTC"),
                        0,
                        0,
                        MissedTicks.LATEST,
                        null,
                        "t",
                        Map.of(),
                        new byte[1]));
                assertThat(replaced.waiting()).isNull();
                assertThat(replaced.next()).startsWith(Instant.parse("2027-01-28T08:00:00Z"));
            }
        }
    }

    private static ScheduleStore.Stored stored(String name, String cron) {
        byte[] fields = MessageProperties.format(
                Map.of("cron", cron, "form", "quartz", "timeZone", "UTC", "topic", "t", "body", "eA=="));
        return ScheduleStore.Stored.startingAt(
                new ScheduleDefinitionText().parse(List.of(name), new String(fields, UTF_8)), CLOCK.time());
    }
}

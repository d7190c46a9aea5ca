package io.ternmq.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.message.HostAddress;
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
                    ScheduleService scheduleService = new ScheduleService(broker, terms)) {
                ScheduleStore store = new ScheduleStore(new ShardAccess(broker));
                String progress = ScheduleProgress.from(CLOCK.time()).format();
                store.put(schedule("malformed", "0 0 8 3L * ?"), progress);
                store.put(schedule("workday", "0 0 8 30W * ?"), progress);

                List<ScheduleView> all = scheduleService.list().join();

                assertThat(all.get(0).next()).isEmpty();
                assertThat(all.get(0).waiting()).contains("day '3L' is not");
                assertThat(all.get(1).next())
                        .startsWith(Instant.parse("2027-01-29T08:00:00Z"), Instant.parse("2027-03-30T08:00:00Z"));
                ScheduleView replaced = scheduleService
                        .put(schedule("malformed", "0 0 8 L-3 * ?"))
                        .join();
                assertThat(replaced.waiting()).isNull();
                assertThat(replaced.next()).startsWith(Instant.parse("2027-01-28T08:00:00Z"));
            }
        }
    }

    private static ScheduleDefinition schedule(String name, String cron) {
        return ScheduleText.schedule(
                name, Map.of("cron", cron, "form", "quartz", "timeZone", "UTC", "topic", "t", "body", "eA=="));
    }
}

package io.ternmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingUpgradeTest {
    private static final int PREVIOUS = FeatureLevel.V0_5.number();
    private static final int NEWEST = FeatureLevel.NEWEST.number();

    @TempDir
    private Path folder;

    private Duration elapsed = Duration.ZERO;
    private StandingTime time = new StandingTime();

    @BeforeEach
    void writeDataOfThePreviousVersion() throws IOException {
        var settings = EmbeddedSettings.of(Map.of(), false).shard().withInitialLevel(FeatureLevel.V0_5);
        Shard.open(settings, DiskDirectory.open(folder.resolve("shard-0")), time.clock(), time, new ShardListener() {})
                .close();
    }

    @Test
    void theWeekCountsFromTheFirstOpening() {
        assertThat(levelAfterDays(30)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(6)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(1)).isEqualTo(NEWEST);
        assertThat(folder.resolve("upgrade-pending")).doesNotExist();
    }

    @Test
    void anOpenQueueIsFinalizedWhenTheWeekEnds() {
        try (TernMQ mq = queue().open()) {
            assertThat(mq.admin().featureLevel()).isEqualTo(PREVIOUS);
            List.copyOf(time.scheduled).forEach(Runnable::run);
            await().until(() -> mq.admin().featureLevel() == NEWEST);
        }
    }

    @Test
    void aRollbackStartsTheWeekAgain() throws IOException {
        assertThat(levelAfterDays(0)).isEqualTo(PREVIOUS);
        FileTime opened = Files.getLastModifiedTime(folder.resolve("upgrade-pending"));
        Files.setLastModifiedTime(folder.resolve("shard-0/lock"), FileTime.fromMillis(opened.toMillis() + 1_000));

        assertThat(levelAfterDays(30)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(7)).isEqualTo(NEWEST);
    }

    @Test
    void theWeekDoesNotStartWhileTheClockIsBehindTheLog() {
        elapsed = Duration.ofDays(1_000);
        try (TernMQ mq = queue().set("upgrade.finalize", "false").open()) {
            mq.send(Message.to("orders").body("old"));
        }
        assertThat(levelAfterDays(-900)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(930)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(7)).isEqualTo(NEWEST);
    }

    @Test
    void aClockThatIsSetBackDoesNotShortenTheWeek() {
        assertThat(levelAfterDays(30)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(-20)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(26)).isEqualTo(PREVIOUS);
        assertThat(levelAfterDays(1)).isEqualTo(NEWEST);
    }

    @Test
    void aTornFileStartsTheWeekAgain() throws IOException {
        assertThat(levelAfterDays(0)).isEqualTo(PREVIOUS);
        Files.writeString(folder.resolve("upgrade-pending"), NEWEST + " 1");

        assertThat(levelAfterDays(30)).isEqualTo(PREVIOUS);
    }

    @Test
    void theSettingOverridesTheWeek() {
        assertThat(levelAfterDays(0)).isEqualTo(PREVIOUS);
        elapsed = Duration.ofDays(30);
        assertThat(level(queue().set("upgrade.finalize", "false"))).isEqualTo(PREVIOUS);
        elapsed = Duration.ZERO;
        assertThat(level(queue().set("upgrade.finalize", "true"))).isEqualTo(NEWEST);
    }

    private int levelAfterDays(int days) {
        elapsed = elapsed.plusDays(days);
        return level(queue());
    }

    private static int level(TernMQBuilder queue) {
        try (TernMQ mq = queue.open()) {
            return mq.admin().featureLevel();
        }
    }

    private TernMQBuilder queue() {
        time = new StandingTime();
        time.turn(elapsed);
        return TernMQ.at("file:" + folder).using(time);
    }
}

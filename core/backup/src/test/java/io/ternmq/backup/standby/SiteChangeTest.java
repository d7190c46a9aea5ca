package io.ternmq.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.backup.BackupHistory;
import io.ternmq.backup.Fence;
import io.ternmq.backup.SimulatedMachine;
import io.ternmq.backup.SimulatedStore;
import io.ternmq.backup.SimulatedTime;
import io.ternmq.backup.SiteState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change between a site and a standby survives a crash after each of its steps. */
class SiteChangeTest {
    private final SimulatedTime time = new SimulatedTime();
    private final SimulatedStore store = new SimulatedStore(new TreeMap<>(), time, new Random(1));

    @TempDir
    private Path folder;

    private SimulatedMachine first;
    private SimulatedMachine second;
    private String site;
    private String history;

    @BeforeEach
    void start() throws IOException {
        first = new SimulatedMachine(folder.resolve("first"), store, time);
        second = new SimulatedMachine(folder.resolve("second"), store, time);
        first.serve(true);
        first.send("a");
        time.pass(2_000);
        site = first.backups().site().id();
        history = first.backups().status().history();
    }

    @AfterEach
    void stop() throws IOException {
        first.close();
        second.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCHING", "FAILING_OVER", "MOVING"})
    void aStartFinishesAnInterruptedPromotion(StandbyDirectory.Phase phase) throws IOException {
        second.follow(second.storeFeed());
        assertThat(time.passUntil(5_000, () -> second.standby().status().isHealthy()))
                .isTrue();
        second.close();
        var directory = new StandbyDirectory(folder.resolve("second"));
        directory.claim(site, new BackupHistory(BackupHistory.clusterIdOf(history), ""), null);
        directory.enter(phase);

        second.follow(second.storeFeed());
        assertThat(second.standby()).isNull();
        second.serve(false);
        assertThat(second.keys()).containsExactly("a");
    }

    @Test
    void aNodeWithoutEveryShardKeepsItsRaftLogs() throws IOException {
        Path raft = Files.createFile(
                Files.createDirectories(folder.resolve("second/cluster")).resolve("node"));

        assertThatThrownBy(() -> second.follow(second.storeFeed())).hasMessageContaining("lacks shard 0");
        assertThat(raft).exists();
    }

    /** The arguments are the steps that a crash has let the old site take. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void anOldSiteKeepsItsTailWhereverItsReturnIsInterrupted(int steps) throws Throwable {
        first.send("tail");
        first.close();
        Path data = folder.resolve("first");
        new Fence(site, history, SiteState.newId(), history).write(store);
        Files.createFile(PendingFence.file(data));
        Files.createDirectories(StandbyDirectory.work(data));
        var directory = new StandbyDirectory(data);
        List<Executable> all =
                List.of(directory::create, directory::adoptLogs, () -> directory.keepDiverged(history, true));
        for (Executable step : all.subList(0, steps)) {
            step.execute();
        }

        first.follow(first.storeFeed());
        time.pass(2_000);
        assertThat(first.standby().status().problems().toString()).contains("waiting for the first backup");
        try (var tail =
                new SimulatedMachine(StandbyDirectory.diverged(data, history).get(0), store, time)) {
            tail.serve(false);
            assertThat(tail.keys()).containsExactlyInAnyOrder("a", "tail");
        }
        assertThat(PendingFence.file(data)).doesNotExist();
    }
}

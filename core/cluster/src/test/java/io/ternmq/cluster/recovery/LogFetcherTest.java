package io.ternmq.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.peer.PeerRequest;
import io.ternmq.cluster.replica.LogDamage;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.RaftStorageFiles;
import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.log.CommitLog;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.FeatureLevelRaised;
import io.ternmq.shard.record.LogFreed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LogFetcherTest {
    /** More than any successful fetch of these tests needs. */
    private static final int STOP_POLLS_MAX = 60;

    @TempDir
    private Path directory;

    private final List<ShardLog> served = new ArrayList<>();
    private int nodeCount;

    enum Fault {
        CORRUPT_ENTRY,
        MISSING_LOG,
        OLDER_COPY,
        MISSING_SEGMENT,
        /** What a copy that was not staged left behind: a checkpoint and a part of the entries before it. */
        PARTIAL_COPY
    }

    @AfterEach
    void closeSources() throws IOException {
        for (ShardLog log : served) {
            log.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void afterAKillAtAnyStepTheLogIsEitherCompleteOrRestoredAgain(Fault fault) throws IOException {
        StoredReplica leader = node().apply(40, "a").checkpoint();
        StoredReplica own = damaged(fault);
        assertThat(isFitToVote(own)).isFalse();
        List<StoredReplica> killed = new ArrayList<>();
        StoredReplica.Step kill = () -> killed.add(own.copyTo(node().data));
        CommitLog log = open(leader);

        own.beforeOpen = kill;
        restore(own, leader.serve(log, kill));
        own.beforeOpen = () -> {};
        kill.run();
        StoredReplica betweenRenames = own.copyTo(node().data);
        ShardFiles.move(betweenRenames.shard(), ShardFiles.staging(betweenRenames.shard()));
        killed.add(betweenRenames);

        assertThat(killed).hasSizeGreaterThan(4);
        for (StoredReplica restarted : killed) {
            if (!isFitToVote(restarted)) {
                restore(restarted, leader.serve(log, () -> {}));
            }
            assertThat(isFitToVote(restarted)).isTrue();
            assertThat(restarted.end()).isEqualTo(log.end());
        }
    }

    @ParameterizedTest
    @CsvSource({"a, true", "b, false"})
    void aStoppedCopyResumesUnlessTheSourceHasAnotherHistory(String history, boolean resumes) throws IOException {
        StoredReplica own = node();
        StoredReplica first = node().apply(60, "a");
        List<Path> segments = first.segments();
        Path staged = ShardFiles.staging(own.shard()).resolve("log");
        BooleanSupplier isStopped =
                () -> Files.exists(staged.resolve(segments.get(1).getFileName()));
        var fetcher =
                new LogFetcher(own, own.shard(), () -> own.freeBytes, own.tracker(), (index, members) -> {}, isStopped);
        List<LogSource> sources = List.of(serve(first));
        assertThatThrownBy(() -> fetcher.run(sources)).hasMessageContaining("stopped while copying");
        Path copied = Files.createLink(
                directory.resolve("link"), staged.resolve(segments.get(0).getFileName()));
        StoredReplica next = node().apply(70, history).checkpoint();
        CommitLog log = open(next);

        restore(own, next.serve(log, () -> {}));

        assertThat(Files.isSameFile(copied, own.segments().get(0))).isEqualTo(resumes);
        assertThat(own.end()).isEqualTo(log.end());
        assertThat(isFitToVote(own)).isTrue();
        assertThat(ShardFiles.staging(own.shard())).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopySkipsFreedSegmentsAndKeepsThoseThatTheNodeHas(boolean hasOlderLog) throws IOException {
        StoredReplica leader = node();
        append(leader, new FeatureLevelRaised(FeatureLevel.NEWEST));
        StoredReplica own = hasOlderLog ? leader.apply(20, "a").checkpoint().copyTo(node().data) : node();
        List<Path> segments = leader.apply(80, "a").checkpoint().segments();
        Path link = directory.resolve("link");
        if (hasOlderLog) {
            Files.createLink(link, own.segments().get(0));
        }
        append(leader, new LogFreed(position(segments.get(2)), position(segments.get(4))));
        leader.apply(1, "a").checkpoint().apply(1, "a").checkpoint();
        Files.deleteIfExists(segments.get(2));
        Files.deleteIfExists(segments.get(3));
        var wereKept = new AtomicBoolean();
        own.beforeOpen =
                () -> wereKept.compareAndSet(false, Files.exists(own.shard().resolve(KeptIndexes.CHECKPOINT)));
        CommitLog log = open(leader);

        restore(own, leader.serve(log, () -> {}));

        assertThat(isFitToVote(own)).isTrue();
        assertThat(own.end()).isEqualTo(log.end());
        assertThat(own.segments().stream().map(LogFetcherTest::position))
                .containsAll(
                        leader.segments().stream().map(LogFetcherTest::position).toList())
                .noneMatch(log.deleted()::contains);
        assertThat(Files.exists(link) && Files.isSameFile(link, own.segments().get(0)))
                .isEqualTo(hasOlderLog);
        assertThat(wereKept.get()).isEqualTo(hasOlderLog);
        assertThat(own.shard().resolve(KeptIndexes.CHECKPOINT)).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"a, false, false", "a, true, true", "b, false, true"})
    void aFullDiskReplacesOnlyAnIntactPrefixInPlace(String history, boolean isCorrupt, boolean isMovedAside)
            throws IOException {
        StoredReplica own = node().apply(40, history);
        if (isCorrupt) {
            zero(own.segments().get(0), 0);
        }
        leaveRoomOnlyForCopy(own);
        StoredReplica leader = node().apply(60, "a");
        leader.isServing = true;
        CommitLog log = open(leader);
        LogSource source = leader.serve(log, () -> {});
        assertThat(fetcher(own).fitsOnlyAsCopy(source.status())).isTrue();

        restore(own, source);

        assertThat(own.end()).isEqualTo(log.end());
        assertThat(Files.exists(own.data.resolve("shard-0.replaced"))).isEqualTo(isMovedAside);
    }

    @Test
    void aNodeThatCopiesBecauseItsDiskIsFullKeepsItsIndexes() throws IOException {
        StoredReplica leader = node();
        append(leader, new FeatureLevelRaised(FeatureLevel.NEWEST));
        StoredReplica own = leader.apply(40, "a").checkpoint().copyTo(node().data);
        leaveRoomOnlyForCopy(own);
        leader.apply(20, "a").checkpoint().isServing = true;
        var wereKept = new AtomicBoolean();
        own.beforeOpen =
                () -> wereKept.compareAndSet(false, Files.exists(own.shard().resolve(KeptIndexes.CHECKPOINT)));
        CommitLog log = open(leader);

        restore(own, leader.serve(log, () -> {}));

        assertThat(own.end()).isEqualTo(log.end());
        assertThat(wereKept).isTrue();
    }

    /** Adds a preallocated tail, whose space makes room for the copy. */
    private static void leaveRoomOnlyForCopy(StoredReplica own) throws IOException {
        try (var last = new RandomAccessFile(
                own.segments().get(own.segments().size() - 1).toFile(), "rw")) {
            last.setLength(2 * ShardFiles.FREE_BYTES_MIN);
        }
        own.freeBytes = ShardFiles.FREE_BYTES_MIN;
    }

    @Test
    void aNodeWithoutRoomForTheLogAsksTheLeaderToFreeSpaceBeforeItCopies() throws IOException {
        StoredReplica leader = node();
        append(leader, new FeatureLevelRaised(FeatureLevel.NEWEST));
        List<Path> segments = leader.apply(80, "a").checkpoint().segments();
        leader.isServing = true;
        CommitLog log = open(leader);
        long roomBytes = log.sizeBytes() - 1_000;
        StoredReplica own = node();
        own.freeBytes = 2 * ShardFiles.FREE_BYTES_MIN + roomBytes;

        restore(own, leader.serve(log, () -> {
            if (log.replicaDisks().wantedLogBytes() == roomBytes && log.sizeBytes() > roomBytes) {
                assertThat(ShardFiles.staging(own.shard())).doesNotExist();
                long begin = position(segments.get(1));
                long end = position(segments.get(3));
                OfflineSettings.append(log, new LogFreed(begin, end));
                log.free(begin, end, log.endPosition() - 1);
            }
        }));

        assertThat(log.sizeBytes()).isLessThan(roomBytes);
        assertThat(own.end()).isEqualTo(log.end());
    }

    private static void append(StoredReplica node, ControlRecord record) throws IOException {
        try (ShardLog log = node.open(0)) {
            OfflineSettings.append(log.log(), record);
        }
    }

    private static long position(Path segment) {
        return Long.parseLong(segment.getFileName().toString().replace(".log", ""));
    }

    private StoredReplica damaged(Fault fault) throws IOException {
        StoredReplica own = node().apply(40, "a");
        switch (fault) {
            case CORRUPT_ENTRY -> zero(own.segments().get(0), 0);
            case MISSING_LOG -> ShardFiles.delete(own.shard());
            case OLDER_COPY -> {
                ShardFiles.delete(own.shard());
                Files.move(node().apply(3, "a").shard(), own.shard());
            }
            case MISSING_SEGMENT -> Files.delete(own.checkpoint().segments().get(1));
            case PARTIAL_COPY -> {
                List<Path> segments = own.checkpoint().segments();
                for (Path segment : segments.subList(1, segments.size())) {
                    Files.delete(segment);
                }
                Files.delete(own.shard().resolve("durable"));
            }
        }
        return own;
    }

    @Test
    void aCopyComesFromTheLeaderWhichHoldsItsSegments() throws IOException {
        StoredReplica own = damaged(Fault.MISSING_LOG);
        StoredReplica follower = node().apply(40, "a");
        CommitLog ofFollower = open(follower);
        StoredReplica leader = node().apply(40, "a");
        leader.isServing = true;
        CommitLog ofLeader = open(leader);

        restore(own, follower.serve(ofFollower, () -> {}), leader.serve(ofLeader, () -> {}));

        assertThat(ofLeader.copiedFromPosition()).isLessThan(ofLeader.endPosition());
        assertThat(ofFollower.copiedFromPosition()).isEqualTo(Long.MAX_VALUE);
        assertThat(isFitToVote(own)).isTrue();
    }

    @Test
    void aSourceThatIsBehindDoesNotCompleteALog() throws IOException {
        StoredReplica own = damaged(Fault.MISSING_LOG);
        LogSource behind = serve(node().apply(20, "a"));

        restore(own, behind, serve(node().apply(40, "a")));

        assertThat(own.tracker().flushed().index()).isEqualTo(39);
        assertThat(isFitToVote(own)).isTrue();
    }

    @Test
    void aCorruptLogStaysInPlaceWhileNoSourceCanReplaceIt() throws IOException {
        StoredReplica own = damaged(Fault.CORRUPT_ENTRY);
        List<Path> before = own.segments();
        var polls = new AtomicInteger();
        var fetcher = new LogFetcher(
                own,
                own.shard(),
                () -> own.freeBytes,
                own.tracker(),
                (index, members) -> {},
                () -> polls.incrementAndGet() > 1);
        List<LogSource> behind = List.of(serve(node().apply(20, "a")));

        assertThatThrownBy(() -> fetcher.run(behind)).hasMessageContaining("has only reached position");

        assertThat(own.segments()).isEqualTo(before);
    }

    @Test
    void aSourceThatIsBehindSufficesIfTheRaftLogHasTheRest() throws IOException {
        StoredReplica own = damaged(Fault.MISSING_LOG);
        StoredReplica behind = node().apply(20, "a");
        var required = RequiredLog.upTo(10, own.tracker().flushed().position());

        AppliedIndex reached = fetcher(own).run(List.of(serve(behind)), required);

        assertThat(reached)
                .isEqualTo(behind.tracker().flushed())
                .isEqualTo(own.tracker().flushed());
    }

    @ParameterizedTest
    @EnumSource(names = {"MISSING_LOG", "OLDER_COPY"})
    void aDamagedSourceIsPassedOver(Fault fault) throws IOException {
        StoredReplica own = damaged(fault);
        StoredReplica damaged = node().apply(40, "a");
        LogSource first = serve(damaged);
        zero(damaged.segments().get(1), 0);

        restore(own, first, serve(node().apply(40, "a")));

        assertThat(isFitToVote(own)).isTrue();
        assertThat(own.data.resolve("shard-0.replaced")).doesNotExist();
    }

    @Test
    void aCheckpointThatIsWrittenDuringTheCopyLeavesNoHole() throws IOException {
        StoredReplica own = node();
        StoredReplica leader = node().apply(5, "a");
        CommitLog log = open(leader);
        var isWritten = new AtomicBoolean();

        restore(own, leader.serve(log, () -> {
            if (!isWritten.getAndSet(true)) {
                leader.apply(log, 40, "a");
                assertThat(log.checkpointNow(0)).isTrue();
            }
        }));

        assertThat(isFitToVote(own)).isTrue();
        assertThat(own.end()).isEqualTo(log.end());
    }

    @Test
    void aFetchEndsAtARecentIndexOfAGrowingSource() throws IOException {
        StoredReplica own = node().apply(1, "a");
        StoredReplica leader = node().apply(40, "a");
        CommitLog log = open(leader);
        own.beforeOpen = () -> leader.apply(log, 10, "a");

        restore(own, leader.serve(log, () -> {}));

        assertThat(own.tracker().flushed()).isEqualTo(leader.tracker().flushed());
    }

    @Test
    void aCopyEndsWithACheckpointOfItsOwnIndexes() throws IOException {
        StoredReplica own = node();
        StoredReplica leader = node();
        CommitLog log = open(leader.apply(20, "a").checkpoint().apply(1, "a"));

        restore(own, leader.serve(log, () -> {}));

        assertThat(open(own).recoveryReport().checkpointPosition())
                .isEqualTo(log.end().position());
    }

    /** The leader appends the next number of entries, of one KiB each, before each round. */
    @ParameterizedTest
    @CsvSource({"'32 16 8 2 1', 4", "'32 30 8', 2", "'2 32', 1"})
    void aJoiningNodeFetchesUntilItsLagIsSmallOrStopsShrinking(String appends, int rounds) throws IOException {
        StoredReplica own = node();
        StoredReplica leader = node();
        CommitLog log = open(leader.apply(1, "a"));
        String[] counts = appends.split(" ", -1);
        var round = new AtomicInteger();
        var polledAt = new AtomicLong(Long.MIN_VALUE);
        LogSource source = leader.serve(log, () -> {});
        var growing = new LogSource() {
            @Override
            public RaftConfigurationProto configuration(long index) {
                return RaftConfigurationProto.getDefaultInstance();
            }

            @Override
            public String name() {
                return source.name();
            }

            @Override
            public NodeStatus status() throws IOException {
                long reached = own.tracker().flushed().index();
                if (polledAt.getAndSet(reached) != reached) {
                    leader.apply(log, Integer.parseInt(counts[round.getAndIncrement()]), "a");
                }
                return source.status();
            }

            @Override
            public ByteBuffer request(PeerRequest request, long position) throws IOException {
                return source.request(request, position);
            }
        };

        new LogFetcher(own, own.shard(), () -> own.freeBytes, own.tracker(), (index, members) -> {}, () -> false)
                .runUntilClose(List.of(growing), 5 * 1024);

        assertThat(round).hasValue(rounds);
        assertThat(own.end()).isEqualTo(log.end());
        assertThat(isFitToVote(own)).isTrue();
    }

    @Test
    void aJoiningNodeDoesNotKeepEntriesThatTheClusterLacks() throws IOException {
        StoredReplica leader = node().apply(10, "a");
        CommitLog log = open(leader);
        for (StoredReplica own : List.of(
                node().apply(5, "b"),
                node().apply(10, "b"),
                node().apply(10, "a").apply(1, "b"))) {
            ShardFiles.delete(own.data.resolve("cluster"));

            restore(own, leader.serve(log, () -> {}));

            assertThat(own.end()).isEqualTo(log.end());
            assertThat(own.data.resolve("shard-0.replaced")).exists();
        }
    }

    private StoredReplica node() {
        return new StoredReplica(directory.resolve("n" + nodeCount++));
    }

    private CommitLog open(StoredReplica node) throws IOException {
        ShardLog log = node.open(0);
        served.add(log);
        return log.log();
    }

    private LogSource serve(StoredReplica node) throws IOException {
        return node.serve(open(node), () -> {});
    }

    private static LogFetcher fetcher(StoredReplica own) throws IOException {
        var polls = new AtomicInteger();
        return new LogFetcher(
                own,
                own.shard(),
                () -> own.freeBytes,
                own.tracker(),
                (index, members) -> {},
                () -> polls.incrementAndGet() > STOP_POLLS_MAX);
    }

    private static void restore(StoredReplica own, LogSource... sources) throws IOException {
        var _ = fetcher(own).run(List.of(sources), required(own));
    }

    private static RequiredLog required(StoredReplica own) throws IOException {
        return RequiredLog.read(
                new RaftStorageFiles(own.data.resolve("cluster")), own.tracker().flushed());
    }

    private static boolean isFitToVote(StoredReplica own) throws IOException {
        try (ShardLog log = own.open(0)) {
            return LogDamage.of(log.log()) == null
                    && required(own).mismatch(log.log(), own.tracker().flushed()) == null;
        } catch (LogOpenException e) {
            return false;
        }
    }

    private static void zero(Path segment, long offset) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            assertThat(file.write(ByteBuffer.allocate(512), offset)).isEqualTo(512);
        }
    }
}

package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.broker.core.ReaderPool;
import io.ternmq.log.LogSettings;
import io.ternmq.log.LogSettings.CheckpointInterval;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.delay.DelayLevels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A shard on its own thread, with the real clock, and callers on theirs. */
class ShardThreadTest {
    private static final int THREADS = 4;
    private static final int PER_THREAD = 2_000;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void everyMessageOfManyThreadsGetsItsOwnOffsetAndIsReadOnce(Flush flush) throws Exception {
        List<Long> offsets = new ArrayList<>();
        try (Shard shard = open(flush)) {
            int queueNo = systemQueue(shard);
            List<CompletableFuture<List<Long>>> senders = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                boolean wakesLater = i % 2 == 0;
                senders.add(CompletableFuture.supplyAsync(() -> send(shard, queueNo, wakesLater)));
            }
            for (CompletableFuture<List<Long>> sender : senders) {
                offsets.addAll(sender.get(60, TimeUnit.SECONDS));
            }
            assertThat(readCount(shard, queueNo)).isEqualTo(THREADS * PER_THREAD);
        }
        assertThat(offsets).doesNotHaveDuplicates().hasSize(THREADS * PER_THREAD);
        assertThat(offsets).allMatch(offset -> offset >= 0 && offset < THREADS * PER_THREAD);

        try (Shard again = open(flush)) {
            assertThat(again.recoveryReport().replayedBytes()).isZero();
            assertThat(readCount(again, systemQueue(again))).isEqualTo(THREADS * PER_THREAD);
        }
    }

    @Test
    void aClosedShardTakesNothingMore() throws Exception {
        Shard shard = open(Flush.SYNC);
        int queueNo = systemQueue(shard);
        shard.close();
        assertThat(shard.submit(new Send(queueNo, message()))).isFalse();
        shard.wake();
    }

    /** Who is interrupted while he reads a file closes it, for the shard as well. */
    @Test
    void readersThatAreClosedWhileTheyReadLeaveTheLogToTheShard() throws Exception {
        try (Shard shard = open(Flush.SYNC)) {
            int queueNo = systemQueue(shard);
            Send first = new Send(queueNo, message());
            assertThat(shard.submit(first)).isTrue();
            assertThat(first.offset()).isZero();

            ReaderPool readers = new ReaderPool();
            CountDownLatch reading = new CountDownLatch(1);
            AtomicBoolean closing = new AtomicBoolean();
            assertThat(readers.submit(scratch -> {
                        for (int left = 5_000; left > 0; left -= closing.get() ? 1 : 0) {
                            assertThat(readCount(shard, queueNo)).isEqualTo(1);
                            reading.countDown();
                        }
                    }))
                    .isTrue();
            assertThat(reading.await(30, TimeUnit.SECONDS)).isTrue();
            closing.set(true);
            readers.close();

            Send next = new Send(queueNo, message());
            assertThat(shard.submit(next)).isTrue();
            assertThat(next.offset()).isEqualTo(1);
            assertThat(readCount(shard, queueNo)).isEqualTo(2);
        }
    }

    @Test
    void commandSubmittedDuringCloseIsAnswered() throws Exception {
        Shard shard = open(Flush.SYNC);
        HeldUp late = new HeldUp(shard);
        assertThat(shard.submit(late)).isTrue();
        assertThat(late.refusals).containsExactly(ErrorCode.STOPPED);
    }

    /** Whoever hands it over has seen an open shard, which is closed before the command is in its mailbox. */
    private static final class HeldUp extends Command {
        private final Shard shard;
        private final List<ErrorCode> refusals = new ArrayList<>();

        HeldUp(Shard shard) {
            this.shard = shard;
        }

        @Override
        public int heldBytes() {
            shard.close();
            return 0;
        }

        @Override
        public void decide(Decision decision) {
            throw new AssertionError("closed");
        }

        @Override
        protected void onCommitted() {
            throw new AssertionError("closed");
        }

        @Override
        protected void onRejected(ErrorCode reason, String detail) {
            refusals.add(reason);
        }
    }

    @ParameterizedTest
    @EnumSource
    void idleShardLeavesNoWorkToTheSubmittingThread(Flush flush) throws Exception {
        try (Shard shard = open(flush)) {
            for (int i = 0; i < 100; i++) {
                Send send = new Send(systemQueue(shard), message());
                assertThat(shard.enqueue(send)).isTrue();
                shard.wake();
                assertThat(send.offset()).isEqualTo(i);
                assertThat(send.answeredBy).isNotSameAs(Thread.currentThread());
            }
        }
    }

    /** The reads of fair groups, timers and retries all happen before the commit, like this command. */
    @Test
    void workBeforeTheCommitCountsAsInProgress() throws Exception {
        try (Shard shard = open(Flush.SYNC)) {
            var seen = new CompletableFuture<Long>();
            assertThat(shard.submit(StateCommand.read(
                            Outcome.ignored(),
                            decision -> seen.complete(shard.stats().iterationInProgress()))))
                    .isTrue();

            assertThat(seen.get(1, TimeUnit.MINUTES)).isPositive();
            await().until(() -> shard.stats().iterationInProgress() == 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void commandForAnIdleShardIsAnsweredOnTheShardThread(Flush flush) throws Exception {
        try (Shard shard = open(flush)) {
            Send send = new Send(systemQueue(shard), message());
            assertThat(shard.submit(send)).isTrue();
            assertThat(send.offset()).isZero();
            assertThat(send.answeredBy).isNotNull().isNotSameAs(Thread.currentThread());
        }
    }

    @Test
    void idleShardFinishesItsCheckpoint() throws Exception {
        var kept = new CountDownLatch(1);
        LogSettings settings = LogSettings.defaults().withCheckpoint(new CheckpointInterval(1, Long.MAX_VALUE));
        var listener = new ShardListener() {
            @Override
            public void onCheckpointCompleted(long position, long bytes) {
                kept.countDown();
            }
        };
        try (Shard shard = open(settings, Flush.SYNC, listener)) {
            assertThat(kept.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(shard.stats().stoppedReason()).isNull();
        }
    }

    private Shard open(Flush flush) throws IOException {
        return open(LogSettings.defaults(), flush, ShardListener.NO_OP);
    }

    private Shard open(LogSettings settings, Flush flush, ShardListener listener) throws IOException {
        Shard shard = Shard.open(
                ShardSettings.of(settings, flush),
                DiskDirectory.open(folder),
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE,
                listener);
        shard.start();
        return shard;
    }

    /** The template topic's first queue: it is there from the first start, and nobody else writes to it. */
    private static int systemQueue(Shard shard) {
        var topic = shard.catalog().topic(io.ternmq.protocol.naming.Names.TEMPLATE_TOPIC);
        assertThat(topic).isNotNull();
        return topic.queueNo(DelayLevels.queueId(1));
    }

    private static List<Long> send(Shard shard, int queueNo, boolean wakesLater) {
        List<Send> sends = new ArrayList<>();
        for (int i = 0; i < PER_THREAD; i++) {
            Send send = new Send(queueNo, message());
            while (!(wakesLater ? shard.enqueue(send) : shard.submit(send))) {
                Thread.onSpinWait();
            }
            if (wakesLater) {
                shard.wake();
            }
            sends.add(send);
        }
        return sends.stream().map(Send::offset).toList();
    }

    private static int readCount(Shard shard, int queueNo) {
        int count = 0;
        long next = 0;
        try (ReadScratch scratch = new ReadScratch()) {
            ReadResult result;
            do {
                result = shard.reader()
                        .read(
                                queueNo,
                                next,
                                new ReadLimits(32, 1 << 20, 32),
                                TagFilter.ALL,
                                (b, i, l, o) -> true,
                                scratch);
                next = result.nextOffset();
                count += result.count();
            } while (result.count() > 0);
        }
        return count;
    }

    private static EncodedMessage message() {
        return ShardFixture.encode("TBW102", 0, "body");
    }

    private static final class Send extends AppendCommand {
        private final CompletableFuture<Long> answer = new CompletableFuture<>();
        private volatile @Nullable Thread answeredBy;

        Send(int queueNo, EncodedMessage message) {
            super(queueNo, message);
        }

        long offset() {
            try {
                return answer.get(30, TimeUnit.SECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                throw new AssertionError("no answer", e);
            }
        }

        @Override
        protected void onCommitted() {
            answeredBy = Thread.currentThread();
            answer.complete(message(0).queueOffset());
        }

        @Override
        protected void onRejected(ErrorCode reason, String detail) {
            answer.completeExceptionally(new AssertionError(reason + " " + detail));
        }
    }
}

package io.ternmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.embedded.memory.MemoryDirectory;
import io.ternmq.log.LogSettings;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.transaction.TransactionSettings;
import io.ternmq.spi.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who waits for room in the shard's mailbox, and who must not. */
class EmbeddedShardAccessTest {

    private static final int MAILBOX_MAX = 4;

    private final StandingTime time = new StandingTime();
    private final CallbackThread callbacks = new CallbackThread("callbacks");
    private final MemoryDirectory directory = MemoryDirectory.of(256 << 20);
    private final Shard shard = shard(directory, time, callbacks);
    private final EmbeddedShardAccess access = new EmbeddedShardAccess(shard, time, callbacks);
    private CommandFuture<Boolean> last;

    private static Shard shard(MemoryDirectory directory, EmbeddedTime time, CallbackThread callbacks) {
        LogSettings log = LogSettings.defaults().withSizes(1 << 20, 0, 1 << 16);
        ShardSettings settings =
                new ShardSettings(log, Flush.ASYNC, 500, MAILBOX_MAX, 32 << 20, TransactionSettings.DEFAULT, 15_000);
        try {
            return Shard.open(
                    settings,
                    directory,
                    time.clock(),
                    time,
                    new EmbeddedEvents(Address.parse("mem:"), null, callbacks, new CommittedReplies()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The shard does not run yet: what is submitted stays. */
    @BeforeEach
    void fill() {
        for (int i = 0; i < MAILBOX_MAX; i++) {
            last = new CommandFuture<>();
            assertThat(shard.submit(look(last))).isTrue();
        }
    }

    @AfterEach
    void close() {
        access.close();
    }

    private static Command look(CommandFuture<Boolean> outcome) {
        return StateCommands.readProgress(progress -> true, outcome);
    }

    private CompletableFuture<Boolean> ask() {
        return access.request(outcome -> StateCommands.readProgress(progress -> true, outcome));
    }

    @Test
    void aQueueInMemoryWritesNothingForTheNextStart() {
        access.close();
        assertThat(directory.list()).isNotEmpty().noneMatch(file -> file.startsWith("checkpoint"));
    }

    /** A receive that is interrupted by the close releases its leases in such a step. */
    @Test
    void aStepOfARequestIsRejectedWithoutAnExceptionWhileTheQueueCloses() {

        CompletableFuture<Boolean> accepted = last.thenApply(done -> access.submitIfOpen(look(new CommandFuture<>())));

        access.close(); // completes the queued commands

        assertThat(accepted).isCompletedWithValue(false);
        assertThatThrownBy(() -> access.submitIfOpen(look(new CommandFuture<>())))
                .isInstanceOf(ClosedException.class);
    }

    @Test
    void threadsOfTheQueueAreRefusedAtOnce() throws Exception {
        CompletableFuture<CompletableFuture<Boolean>> asked = new CompletableFuture<>();
        CompletableFuture<Long> waits = new CompletableFuture<>();
        Runnable asking = () -> {
            asked.complete(ask());
            waits.complete(Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                    .filter(thread -> thread.getThreadName().equals("tested"))
                    .findFirst()
                    .orElseThrow()
                    .getWaitedCount());
        };
        new EngineThread(asking, "tested").start();
        assertThatThrownBy(() -> asked.get(30, TimeUnit.SECONDS).join()).hasCauseInstanceOf(BusyException.class);
        assertThat(waits.get(30, TimeUnit.SECONDS)).isZero();
    }

    @Test
    void anApplicationWaitsForRoom() throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        new Thread(() -> answer.complete(ask().join()), "application").start();
        shard.start();
        assertThat(answer.get(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void anApplicationWaitsUntilItsCallbacksHaveCaughtUpAndTheyThemselvesDoNot() throws Exception {
        shard.start();
        CountDownLatch goOn = new CountDownLatch(1);
        CompletableFuture<CompletableFuture<Boolean>> withinCallback = new CompletableFuture<>();
        callbacks.execute(() -> {
            withinCallback.complete(ask());
            awaitUninterrupted(goOn);
        });
        while (!callbacks.isFull()) {
            callbacks.execute(() -> {});
        }
        CompletableFuture<CompletableFuture<Boolean>> asked = new CompletableFuture<>();
        Thread application = new Thread(() -> asked.complete(ask()), "application");
        application.start();
        assertThat(withinCallback.get(30, TimeUnit.SECONDS).get(30, TimeUnit.SECONDS))
                .isTrue();
        Awaitility.await().until(() -> application.getState() == Thread.State.TIMED_WAITING);
        assertThat(asked).isNotDone();
        goOn.countDown();
        assertThat(asked.get(30, TimeUnit.SECONDS).get(30, TimeUnit.SECONDS)).isTrue();
        assertThat(callbacks.isFull()).isFalse();
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void callbacksOnTheShardThreadMustNotBlock() throws Exception {
        shard.start();
        CompletableFuture<Boolean> onItsThread = new CompletableFuture<>();
        assertThat(access.submit(StateCommands.readProgress(
                        progress -> onItsThread.complete(access.mustNotWait()), new CommandFuture<>())))
                .isTrue();
        assertThat(onItsThread.get(30, TimeUnit.SECONDS)).isTrue();
        assertThat(access.mustNotWait()).isFalse();
    }

    @Test
    void requiredCommandIsRetriedUntilTheMailboxHasRoom() throws Exception {
        CommandFuture<Boolean> told = new CommandFuture<>();
        access.submitEventually(look(told));
        time.scheduled.remove().run();
        assertThat(time.scheduled).as("still no room").hasSize(1);

        shard.start();
        for (Runnable again = time.scheduled.poll(); again != null; again = time.scheduled.poll()) {
            again.run();
        }
        assertThat(told.get(30, TimeUnit.SECONDS)).isTrue();
    }
}

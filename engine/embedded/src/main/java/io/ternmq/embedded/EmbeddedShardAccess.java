package io.ternmq.embedded;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.shard.Shard;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Submits commands to the shard with back-pressure. When the shard or the callback thread is overloaded, application
 * threads block briefly and are then rejected; engine threads are rejected immediately. Thread-safe.
 */
final class EmbeddedShardAccess implements AutoCloseable {

    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /**
     * How many times a blocked caller checks for mailbox capacity. The sleeps between the checks add up to about two
     * seconds.
     */
    private static final int POLLS_MAX = 40_000;

    /** The retry delay for commands that must not be lost. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final Shard shard;
    private final EmbeddedTime time;
    private final CallbackThread callbacks;
    private volatile boolean closed;

    EmbeddedShardAccess(Shard shard, EmbeddedTime time, CallbackThread callbacks) {
        this.shard = shard;
        this.time = time;
        this.callbacks = callbacks;
    }

    Shard shard() {
        return shard;
    }

    void start() {
        shard.start();
        // Leases from a previous run are released, because their consumers ended with that process.
        submitEventually(shard.leases().releaseHeld(new CommandFuture<>()));
    }

    /** Blocks until the shard has completed a round of work. */
    void awaitRound() {
        this.<Boolean>request(outcome -> StateCommands.readProgress(progress -> true, outcome))
                .join();
    }

    /** Makes a group hold its topics, even if its members never receive. Does not block. */
    void subscribe(String group, Set<String> topics) {
        shard.subscribe(Owner.SERVER, group, topics);
    }

    /** Removes a member from its canary lanes. Never blocks or fails, because a member's close must not. */
    void leaveLanes(String group, String member) {
        submitEventually(shard.leases().leave(group, member, new CommandFuture<>()));
    }

    /** Completes after the shard's next iteration, and so after the work that follows the commands answered so far. */
    CompletableFuture<Void> nextIteration() {
        return this.<Boolean>request(outcome -> StateCommand.read(outcome, decision -> true))
                .handle((done, failure) -> true)
                .thenAccept(any -> {});
    }

    <T> CompletableFuture<T> request(Function<Outcome<T>, Command> command) {
        CommandFuture<T> result = new CommandFuture<>();
        if (!submit(command.apply(result))) {
            result.completeExceptionally(
                    closed
                            ? new ClosedException("the queue is closed")
                            : new BusyException(
                                    "The queue is overloaded, so the request had no effect. Retry later, and do not block"
                                            + " in the callbacks of its futures"));
        }
        return result;
    }

    /**
     * Bounds a long poll in real time, so that it ends even if a manual clock stands still.
     *
     * @param none the result for {@code waiting} if the time runs out
     */
    <T> void limit(CompletableFuture<T> waiting, T none, Duration wait) {
        time.limit(waiting, none, wait);
    }

    /** Submits a fire-and-forget command, retrying until the mailbox has capacity. */
    void submitEventually(Command command) {
        if (!shard.submit(command) && !closed) {
            time.schedule(RETRY_DELAY, () -> submitEventually(command));
        }
    }

    /** Returns whether the command was submitted; false if the engine is closed or had no capacity for two seconds. */
    boolean submit(Command command) {
        return (!callbacks.isFull() && shard.submit(command)) || submitBlocking(command);
    }

    /**
     * Submits a command of a request. An application thread blocks briefly while the shard is overloaded.
     *
     * @throws ClosedException if the engine is closed. On an engine thread, this method returns false instead, so that
     *     the thread can finish its current request
     */
    boolean submitIfOpen(Command command) {
        boolean accepted = submit(command);
        if (!accepted && closed && !mustNotWait()) {
            throw new ClosedException("the queue is closed");
        }
        return accepted;
    }

    boolean isClosed() {
        return closed;
    }

    /** Runs an application's future callback on the callback thread. */
    void callBack(Runnable callback) {
        if (shard.isWriterThread()) {
            callbacks.enqueue(callback); // the thread is woken once, at the end of the batch
        } else {
            callbacks.execute(callback);
        }
    }

    /** Returns whether waiting for the shard on this thread could deadlock. */
    boolean mustNotWait() {
        return EngineThread.isCurrent() || shard.isWriterThread();
    }

    private boolean submitBlocking(Command command) {
        if (mustNotWait()) {
            return shard.submit(command);
        }
        if (callbacks.isFull()) {
            shard.memory().limits().hit(LimitKind.EMBEDDED_CALLBACKS, "");
        }
        for (int polls = 0; polls < POLLS_MAX && !closed; polls++) {
            LockSupport.parkNanos(POLL_NANOS);
            if (!callbacks.isFull() && shard.submit(command)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        closed = true;
        try (callbacks) {
            shard.close();
        }
    }
}

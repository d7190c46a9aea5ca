package io.ternmq.engine;

import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.ServerAdmin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A messaging backend. Thread-safe; only {@link #close} blocks. Futures fail with a {@link io.ternmq.TernMQException}
 * and complete on engine threads, so dependent stages must not block.
 */
public interface Engine extends AutoCloseable {

    InstantSource clock();

    /** Returns the clock of the server or database, as far as it is known. It decides what has expired. */
    default InstantSource queueClock() {
        return clock();
    }

    /** See {@link io.ternmq.TernMQ#canJoin}. */
    default boolean canJoin(Object resource) {
        return false;
    }

    /** Returns whether any resource can be joined. */
    default boolean joinsTransactions() {
        return false;
    }

    /** Throws what a send that joins a transaction would throw for the message's content. Stores nothing. */
    default void checkJoined(OutgoingMessage message) {}

    /** Returns the engine's monotonic time in nanoseconds. Only differences are meaningful. */
    long nanoTime();

    /** Runs a task after a non-negative delay on the engine's clock. The task must not block. */
    Scheduled schedule(Duration delay, Runnable task);

    @FunctionalInterface
    interface Scheduled {

        /** Cancels the task unless it has already started. */
        void cancel();
    }

    /** Schedules tasks, like {@link Engine#schedule}. */
    @FunctionalInterface
    interface Scheduler {
        Scheduled schedule(Duration delay, Runnable task);
    }

    /**
     * Returns the executor for application callbacks that must not run on engine threads. The default runs them on the
     * calling thread.
     */
    default Executor callbacks() {
        return Runnable::run;
    }

    /**
     * Returns the {@link Wakeups} that the engine uses to wake blocked senders in batches. Called once, when the
     * instance is opened.
     */
    default Wakeups wakeups() {
        return new Wakeups();
    }

    /**
     * Returns the duration to request for something that a consumer renews periodically, such as a lease or a long
     * poll. Normally the result is {@code usual}. Under a manual test clock the result is longer, because that clock
     * may jump past the time of the next renewal.
     */
    default Duration renewable(Duration usual) {
        return usual;
    }

    /**
     * Called on the handler thread before a handler starts, so that a manual test clock can wait briefly for running
     * handlers.
     *
     * @return a callback to run once the handler's outcome has been submitted to the engine
     */
    default Runnable handling() {
        return () -> {};
    }

    /**
     * Returns the writable partitions of a topic, sorted and never empty. Creates a missing topic if auto-creation is
     * allowed.
     */
    CompletableFuture<List<Partition>> writable(String topic);

    /**
     * Like {@link #writable(String)}, for a caller that has just read {@link #nanoTime}. It saves an engine that caches
     * partitions a second clock read for each send.
     */
    default CompletableFuture<List<Partition>> writable(String topic, long nowNanos) {
        return writable(topic);
    }

    /** Tells the engine a producer's timeout, so that a server that throttles its sends responds within it. */
    default void onProducerOpened(Duration timeout) {}

    /** Returns the readable partitions of a topic, sorted; empty if the topic does not exist. */
    CompletableFuture<List<Partition>> readable(String topic);

    /** Completes with false if the topic is missing, so that cancelling a keyed job does not create it. */
    default CompletableFuture<Boolean> mayHaveJobs(String topic) {
        return readable(topic).thenApply(partitions -> !partitions.isEmpty());
    }

    /** Stores a message in one of the {@link #writable} partitions, or runs its {@link OutgoingMessage#job}. */
    CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message);

    /** Like {@link #send(Partition, OutgoingMessage)}, but in a request of its own, whose response has more details. */
    default CompletableFuture<RawSendResult> sendAlone(Partition partition, OutgoingMessage message) {
        return send(partition, message)
                .thenApply(receipt ->
                        new RawSendResult(receipt, "", receipt.partition().id()));
    }

    /**
     * Like {@link #send(Partition, OutgoingMessage)}, but needs no future. It either throws or notifies the listener.
     */
    default void submit(Partition partition, OutgoingMessage message, SendListener<SendReceipt> listener) {
        var _ = send(partition, message).whenComplete(listener::onComplete);
    }

    /**
     * Stores a batch atomically in one of the {@link #writable} partitions.
     *
     * @param messages at least one, none delayed
     */
    CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages);

    /**
     * Stores a message as part of the caller's transaction. Unlike other sends it may block, because the resource
     * belongs to the calling thread.
     *
     * @param resource the transaction to join
     * @return an already completed future
     */
    default CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message, Object resource) {
        return CompletableFuture.failedFuture(new UnsupportedException(
                "joining a " + resource.getClass().getName() + " (expected: an engine over the same database)"));
    }

    /**
     * Stores a batch atomically in several {@link #writable} partitions of one broker.
     *
     * @param partitions each message's partition; equal ones are adjacent
     * @return empty, with nothing stored, if the engine cannot do that
     */
    default CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Records in the caller's transaction that a message has been processed, for idempotent consumption. Blocks while
     * a concurrent transaction records the same message.
     *
     * @param resource the transaction to join
     * @return false if a committed transaction has already recorded it
     */
    default boolean once(StoredMessage message, Object resource) {
        throw new UnsupportedException(
                "once with a " + resource.getClass().getName() + " (expected: an engine over the same database)");
    }

    default void sendOneWay(Partition partition, OutgoingMessage message) {
        var _ = send(partition, message);
    }

    /**
     * Stores a half message, which is invisible to consumers until it is committed. The message must not be delayed.
     */
    CompletableFuture<HalfMessageHandle> prepare(Partition partition, OutgoingMessage message);

    CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout);

    /** Replies to a request. The future completes when the reply has been sent. */
    CompletableFuture<Void> reply(StoredMessage request, byte[] body);

    /** Returns whether a caller is waiting for the response to a received message. */
    default RequestState requestState(StoredMessage message) {
        return RequestState.PENDING_SUCCESS_ONLY;
    }

    /** Fails a {@link RequestState#PENDING} request with a {@link io.ternmq.RequestFailedException}. */
    default CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        return CompletableFuture.failedFuture(
                new UnsupportedException("failure responses are not supported by this engine"));
    }

    /**
     * Returns the handle that {@link #recall} will accept for a message that has not been sent yet. The message must
     * later be sent with this id and delivery time.
     */
    default Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return Optional.empty();
    }

    /** Throws {@link io.ternmq.InvalidRequestException} for a malformed handle, before an outbox stores its recall. */
    default void checkRecallHandle(String handle) {}

    CompletableFuture<RecallResult> recall(String topic, String handle);

    /**
     * Cancels a delayed message as part of the caller's transaction. May block, because the resource belongs to the
     * calling thread. The result takes effect only if the transaction commits.
     */
    default CompletableFuture<RecallResult> recall(String topic, String handle, Object resource) {
        return CompletableFuture.failedFuture(new UnsupportedException(
                "joining a " + resource.getClass().getName() + " (expected: an engine over the same database)"));
    }

    /**
     * Joins a consumer group.
     *
     * @param events called when the group's membership changes
     */
    CompletableFuture<GroupMember> join(MemberOptions memberOptions, Runnable events);

    /** Reads from an offset, long-polling if no message is available. */
    CompletableFuture<ReadResponse> read(ReadRequest request);

    /** Returns how many messages of a partition a reader should prefetch; 0 if prefetching would not reduce latency. */
    default int readAheadCount() {
        return 0;
    }

    CompletableFuture<OffsetRange> range(Partition partition);

    /** Returns the partition's epoch, which changes whenever its offsets can be reused, or {@link ReaderState#NO_EPOCH}. */
    default CompletableFuture<Integer> epoch(Partition partition) {
        return CompletableFuture.completedFuture(ReaderState.NO_EPOCH);
    }

    /**
     * Returns the offset of the first message stored at or after the given time, or the end offset if there is none.
     */
    CompletableFuture<Long> offsetAt(Partition partition, Instant time);

    /** Returns a group's committed offset, or empty if the group has never consumed the partition. */
    CompletableFuture<OptionalLong> committed(String group, Partition partition);

    /**
     * Commits a group's offsets.
     *
     * @param offsets the next offset to consume in each partition
     */
    CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets);

    /**
     * Like {@link #commit(String, Map)}, but never commits past a message that has reused an offset.
     *
     * @param epochs the {@link #epoch} in which each offset was reached, where it is known
     */
    default CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets, Map<Partition, Integer> epochs) {
        return commit(group, offsets);
    }

    /**
     * Returns whether the group began to consume the topic before it existed. Without partitions, this call records that.
     * An engine may create the topic instead, so that the caller can commit its first offsets.
     */
    default CompletableFuture<Boolean> startedBeforeTopic(String group, String topic, List<Partition> partitions) {
        return CompletableFuture.completedFuture(false);
    }

    /** Returns a group's lag on a topic; zero if the group or the topic does not exist. */
    CompletableFuture<Lag> lag(String group, String topic);

    /** Returns the status and the list of problems. A failed future means that the instance is down. */
    CompletableFuture<Health> health();

    /**
     * Checks the login, and returns a text that is the same for every address of this cluster and every secret of this
     * user, and differs for all others. It is empty if the server cannot tell. The future fails with an
     * {@link io.ternmq.InvalidRequestException} if the login is rejected.
     */
    default CompletableFuture<String> destination() {
        return CompletableFuture.completedFuture("");
    }

    /** Returns the admin operations that use RocketMQ's requests; empty unless the engine is a network client. */
    default Optional<ProtocolAdmin> protocolAdmin() {
        return Optional.empty();
    }

    /**
     * Returns the admin interface, with the rights of the user who opened the engine. The result is cheap and not
     * thread-safe. Its operations block, and throw {@link io.ternmq.admin.AdminException} if they are rejected or
     * {@link io.ternmq.TernMQException} if they get no response.
     */
    ServerAdmin serverAdmin();

    /** Releases all resources and fails pending operations. */
    @Override
    void close();
}

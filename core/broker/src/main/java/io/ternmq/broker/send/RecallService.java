package io.ternmq.broker.send;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.timer.DeliveredTimers;
import io.ternmq.shard.timer.FindCopiedTimer;
import io.ternmq.shard.timer.MovedTimers;
import io.ternmq.shard.timer.RecallHandle;
import io.ternmq.shard.timer.RecallTimer;
import io.ternmq.shard.timer.SendAttempt;
import io.ternmq.shard.timer.TimerKey;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Recalls timed messages and reports a definite outcome for each. Thread-safe. */
public final class RecallService {
    private final Broker broker;
    private final Shard shard;
    private final String brokerName;
    private final OtherShards others;

    /** Runs {@link #cancelAttempts} in the topic's other shards. */
    public interface OtherShards {
        void cancelAttempts(Client client, SendAttempt last, Callback<Boolean> callback);
    }

    /** @param brokerName the name in this broker's recall handles */
    public RecallService(Broker broker, String brokerName, OtherShards others) {
        this.others = others;
        this.broker = broker;
        this.shard = broker.shard();
        this.brokerName = brokerName;
    }

    /**
     * Recalls a timed message. The result is the message's unique key. Rejected if the message was already delivered
     * or is unknown.
     *
     * @param topic the message's target topic
     * @param handle the recall handle from the send response
     */
    public void recall(Client client, String topic, String handle, Callback<String> callback) {
        try {
            client.principal().requireSend(topic);
            if (shard.catalog().topic(topic) == null) {
                throw RejectedException.unknownTopic(topic);
            }
            recall(client, key(topic, handle), callback);
        } catch (RejectedException e) {
            callback.onRejected(e);
        }
    }

    /** Like {@link #recall(Client, String, String, Callback)}, for adapters with their own handle format. */
    public void recall(Client client, TimerKey key, Callback<String> callback) {
        client.principal().requireSend(key.topic());
        recall(client, key, callback, () -> recallCopy(client, key, callback));
    }

    /** The handle may be from the queue that the message was copied from. */
    private void recallCopy(Client client, TimerKey key, Callback<String> callback) {
        Runnable unknown = () -> callback.onRejected(new RejectedException(
                ErrorCode.UNKNOWN_MESSAGE, "no timed message " + key.uniqueKey() + " is known there"));
        Callback<Optional<TimerKey>> found = callback.after(
                copy -> copy.ifPresentOrElse(copied -> recall(client, copied, callback, unknown), unknown));
        client.submit(
                new FindCopiedTimer(shard.reader(), shard.queues(), key, new LoopCallback<>(client, found)), callback);
    }

    private void recall(Client client, TimerKey key, Callback<String> callback, Runnable ifUnknown) {
        RecallTimer command = new RecallTimer(
                shard.reader(),
                shard.queues(),
                key,
                new LoopCallback<>(
                        client, callback.after(count -> onRecallResult(client, key, count, callback, ifUnknown))));
        client.submit(command, callback);
    }

    private TimerKey key(String topic, String text) {
        RecallHandle handle = RecallHandle.decode(text);
        if (handle == null || handle.key().dueMs() < 0) {
            throw notRecallable("recallHandle: '" + text + "' (expected: one from a send response)");
        }
        if (!handle.key().topic().equals(topic)) {
            throw notRecallable(
                    "topic: " + topic + " (expected: " + handle.key().topic() + ", as the handle says)");
        }
        if (!handle.brokerName().equals(brokerName)) {
            throw notRecallable(
                    "recallHandle: of the broker " + handle.brokerName() + " (expected: " + brokerName + ")");
        }
        return handle.key();
    }

    private void onRecallResult(Client client, TimerKey key, int count, Callback<String> callback, Runnable ifUnknown) {
        if (count > 0) {
            cancelCopies(client, key, callback);
            return;
        }
        TimerKey moved = MovedTimers.resolve(key, shard.catalog()::setting);
        boolean wasSentEarly = !moved.equals(key) && moved.dueMs() == MovedTimers.DELIVERED;
        DeliveredTimers delivered = new DeliveredTimers(shard.keys(), shard.reader());
        boolean submitted = broker.readers()
                .submit(
                        client.replies(),
                        scratch -> wasSentEarly || delivered.contains(moved, scratch)
                                ? () -> callback.onRejected(delivered(key))
                                : ifUnknown::run,
                        () -> callback.onUnknown("the log could not be read"));
        if (!submitted) {
            throw RejectedException.busy();
        }
    }

    /** The retries of RocketMQ's clients can leave copies with other due times, and in other shards. */
    private void cancelCopies(Client client, TimerKey key, Callback<String> callback) {
        Callback<Boolean> done = Callback.of(
                areCancelled -> {
                    if (areCancelled) {
                        callback.onSuccess(key.uniqueKey());
                    } else {
                        callback.onRejected(delivered(key));
                    }
                },
                failure ->
                        callback.onUnknown("a copy of the message may still wait; recall again: " + failure.detail()));
        findAttempts(
                client,
                key,
                done,
                attempts -> attempts.stream()
                        .filter(attempt -> attempt.dueMs() == key.dueMs())
                        .max(Comparator.comparingLong(SendAttempt::bornMs))
                        .ifPresentOrElse(
                                last -> cancelAttempts(
                                        client,
                                        last,
                                        key,
                                        done.after(here -> others.cancelAttempts(
                                                client,
                                                last,
                                                done.after(elsewhere -> done.onSuccess(here && elsewhere))))),
                                () -> done.onSuccess(true)));
    }

    /** Cancels this shard's earlier attempts of another shard's send. The result is false if one was delivered. */
    public void cancelAttempts(Client client, SendAttempt last, Callback<Boolean> callback) {
        client.principal().requireSend(last.topic());
        cancelAttempts(client, last, null, callback);
    }

    private void cancelAttempts(
            Client client, SendAttempt last, @Nullable TimerKey cancelled, Callback<Boolean> callback) {
        shard.cancelledSends().add(last);
        // Once this command is committed, an earlier attempt is in the key index or will never be stored.
        Callback<Boolean> committed = callback.after(done -> findAttempts(client, last.key(), callback, attempts -> {
            Iterator<TimerKey> timers = attempts.stream()
                    .filter(attempt -> attempt.leadsTo(last))
                    .map(SendAttempt::key)
                    .filter(timer -> !timer.equals(cancelled))
                    .distinct()
                    .iterator();
            cancelEach(client, last, timers, true, callback);
        }));
        client.submit(StateCommand.read(new LoopCallback<>(client, committed), decision -> true), callback);
    }

    private void cancelEach(
            Client client,
            SendAttempt last,
            Iterator<TimerKey> timers,
            boolean areCancelled,
            Callback<Boolean> callback) {
        if (!timers.hasNext()) {
            callback.onSuccess(areCancelled);
            return;
        }
        TimerKey timer = timers.next();
        // A cancelled timer is no longer found once it is due.
        Callback<Integer> next = callback.after(count -> read(
                client,
                scratch -> count == 0 && new DeliveredTimers(shard.keys(), shard.reader()).contains(timer, scratch),
                callback.after(
                        isDelivered -> cancelEach(client, last, timers, areCancelled && !isDelivered, callback))));
        client.submit(
                new RecallTimer(
                        shard.reader(), shard.queues(), timer, last::hasContentOf, new LoopCallback<>(client, next)),
                callback);
    }

    private void findAttempts(Client client, TimerKey id, Callback<Boolean> failed, Consumer<List<SendAttempt>> next) {
        read(client, scratch -> SendAttempt.find(id, shard.keys(), shard.reader(), scratch), failed.after(next));
    }

    private <T> void read(Client client, Function<ReadScratch, T> reading, Callback<T> callback) {
        boolean isSubmitted = broker.readers()
                .submit(
                        client.replies(),
                        scratch -> {
                            T result = reading.apply(scratch);
                            return () -> callback.onSuccess(result);
                        },
                        () -> callback.onUnknown("the log could not be read"));
        if (!isSubmitted) {
            callback.onRejected(RejectedException.busy());
        }
    }

    private static RejectedException delivered(TimerKey key) {
        return notRecallable("the message " + key.uniqueKey() + " was delivered already");
    }

    private static RejectedException notRecallable(String detail) {
        return new RejectedException(ErrorCode.NOT_RECALLABLE, detail);
    }
}

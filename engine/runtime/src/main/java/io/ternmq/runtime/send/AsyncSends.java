package io.ternmq.runtime.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.UnavailableException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The latest unfinished asynchronous send of each key. A send that joins a transaction takes another way to its
 * partition, so it waits for that one. Thread-safe.
 */
final class AsyncSends {

    private record Key(String topic, String key) {
        static Key of(OutgoingMessage out) {
            var job = out.job();
            return new Key(
                    out.message().topic(),
                    job != null ? job.key() : out.message().routingKey());
        }
    }

    private final Map<Key, CompletableFuture<?>> latest = new ConcurrentHashMap<>();

    /** Remembers a send until it completes, and returns it. */
    <T> CompletableFuture<T> track(List<OutgoingMessage> messages, CompletableFuture<T> send) {
        for (OutgoingMessage each : messages) {
            Key key = Key.of(each);
            if (!key.key().isEmpty()) {
                latest.put(key, send);
                var _ = send.whenComplete((_, _) -> latest.remove(key, send));
            }
        }
        return send;
    }

    /** Blocks until the earlier sends with these keys have succeeded or failed. */
    void await(List<OutgoingMessage> messages, Duration timeout) {
        if (latest.isEmpty()) {
            return;
        }
        for (OutgoingMessage each : messages) {
            CompletableFuture<?> earlier = latest.get(Key.of(each));
            if (earlier != null) {
                try {
                    Awaiting.get(earlier.handle((_, _) -> true), timeout);
                } catch (OutcomeUnknownException timeoutOrInterrupt) { // nothing was stored, so the outcome is known
                    throw new UnavailableException(
                            "not sent to '" + each.message().topic() + "' within " + timeout
                                    + ", because an earlier asynchronous send with its key has not finished",
                            timeoutOrInterrupt.getCause());
                }
            }
        }
    }
}

package io.ternmq.client.send;

import io.ternmq.BusyException;
import io.ternmq.client.route.Routes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps sends in order while their topic is being auto-created. Later messages on the same connection could overtake
 * the first one while the server creates the topic, so they are queued until the first has a response. Thread-safe.
 */
final class NewTopics {

    /** The maximum number of queued sends per topic. */
    private static final int WAITING_MAX = 10_000;

    private final Routes routes;
    private final Map<String, Queue<Runnable>> waiting = new ConcurrentHashMap<>();

    NewTopics(Routes routes) {
        this.routes = routes;
    }

    /**
     * Submits a send, immediately if the topic exists.
     *
     * @throws BusyException if too many sends are queued
     */
    void submit(String topic, Runnable send, CompletableFuture<?> result) {
        if (waiting.isEmpty() && !routes.isAssumed(topic)) {
            send.run();
        } else {
            submitInTurn(topic, send, result);
        }
    }

    private void submitInTurn(String topic, Runnable send, CompletableFuture<?> result) {
        boolean isFirst;
        synchronized (this) {
            Queue<Runnable> line = waiting.get(topic);
            isFirst = line == null && routes.isAssumed(topic);
            if (isFirst) {
                waiting.put(topic, new ArrayDeque<>());
            } else if (line != null) {
                enter(line, topic, send);
                return;
            }
        }
        send.run();
        if (isFirst) {
            CompletableFuture<?> unused = result.whenComplete((stored, failure) -> goOn(topic));
        }
    }

    private static void enter(Queue<Runnable> line, String topic, Runnable send) {
        if (line.size() >= WAITING_MAX) {
            throw new BusyException(
                    "topic '" + topic + "': " + WAITING_MAX + " sends are already waiting for its creation");
        }
        line.add(send);
    }

    private void goOn(String topic) {
        routes.forget(topic);
        for (List<Runnable> next = next(topic); !next.isEmpty(); next = next(topic)) {
            next.forEach(Runnable::run);
        }
    }

    /** Removes the queued sends. New ones keep queueing until these have been submitted. */
    private synchronized List<Runnable> next(String topic) {
        Queue<Runnable> line = waiting.get(topic);
        if (line == null || line.isEmpty()) {
            waiting.remove(topic);
            return List.of();
        }
        List<Runnable> next = List.copyOf(line);
        line.clear();
        return next;
    }
}

package io.ternmq.client.send;

import io.ternmq.BusyException;
import io.ternmq.client.route.RouteCache;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps sends in order while their topic is being auto-created. While the server creates the topic for the first send,
 * later sends on the same connection could overtake it. They are therefore queued until the first send has its
 * response. Thread-safe.
 */
final class TopicCreationGate {

    /** The maximum number of queued sends per topic. */
    private static final int WAITING_MAX = 10_000;

    private final RouteCache routeCache;
    private final Map<String, Queue<Runnable>> waiting = new ConcurrentHashMap<>();

    TopicCreationGate(RouteCache routeCache) {
        this.routeCache = routeCache;
    }

    /**
     * Submits a send, immediately if the topic exists.
     *
     * @throws BusyException if too many sends are queued
     */
    void submit(String topic, Runnable send, CompletableFuture<?> result) {
        if (isOpen(topic)) {
            send.run();
        } else {
            submitInOrder(topic, send, result);
        }
    }

    /** Returns whether a send to the topic may be submitted directly. */
    boolean isOpen(String topic) {
        return waiting.isEmpty() && !routeCache.isAssumed(topic);
    }

    private void submitInOrder(String topic, Runnable send, CompletableFuture<?> result) {
        boolean isFirst;
        synchronized (this) {
            Queue<Runnable> queue = waiting.get(topic);
            isFirst = queue == null && routeCache.isAssumed(topic);
            if (isFirst) {
                waiting.put(topic, new ArrayDeque<>());
            } else if (queue != null) {
                enqueue(queue, topic, send);
                return;
            }
        }
        send.run();
        if (isFirst) {
            CompletableFuture<?> _ = result.whenComplete((stored, failure) -> drain(topic));
        }
    }

    private static void enqueue(Queue<Runnable> queue, String topic, Runnable send) {
        if (queue.size() >= WAITING_MAX) {
            throw new BusyException(
                    "topic '" + topic + "': " + WAITING_MAX + " sends are already waiting for its creation");
        }
        queue.add(send);
    }

    private void drain(String topic) {
        routeCache.invalidate(topic);
        for (List<Runnable> next = next(topic); !next.isEmpty(); next = next(topic)) {
            next.forEach(Runnable::run);
        }
    }

    /**
     * Removes and returns the queued sends. New sends keep queueing until a later call finds the queue empty, so they
     * cannot overtake the returned sends.
     */
    private synchronized List<Runnable> next(String topic) {
        Queue<Runnable> queue = waiting.get(topic);
        if (queue == null || queue.isEmpty()) {
            waiting.remove(topic);
            return List.of();
        }
        List<Runnable> next = List.copyOf(queue);
        queue.clear();
        return next;
    }
}

package io.ternmq.shard.lease;

import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.OrderGate;
import io.ternmq.protocol.partition.Unfinished;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link OrderGate} of one group and topic up to date, and remembers the messages that it holds. Shard thread
 * only.
 */
final class OrderBarrier {

    /** While messages are held, the other shards are asked at this interval. */
    private static final long POLL_MS = 100;

    private static final long QUERY_TIMEOUT_MS = 10_000;

    private final Leases leases;
    private final String group;
    private final String topic;
    private final List<MessageLease> held = new ArrayList<>();
    /** The last known committed offset by queue. A lower one means that the group was reset. */
    private final Int2ObjectHashMap<Long> offsets = new Int2ObjectHashMap<>();

    private Fences fences = Fences.NONE;
    private OrderGate gate = OrderGate.OPEN;
    private boolean isOpen;
    private boolean isOutdated;
    private List<Unfinished> remote = List.of();
    private @Nullable CompletableFuture<List<Unfinished>> query;
    private long queryMs;
    private boolean isPollScheduled;

    OrderBarrier(Leases leases, String group, String topic) {
        this.leases = leases;
        this.group = group;
        this.topic = topic;
    }

    /**
     * @param current the topic's fences
     * @param local finds what is unfinished in this shard
     */
    void refresh(Fences current, Function<Fences.Fence, Unfinished> local, PeerProgress peers, long nowMs) {
        if (!current.equals(fences)) {
            fences = current;
            forgetRemote();
        }
        if (!isOpen) {
            askPeers(peers, nowMs);
        }
        if (isOutdated) {
            isOutdated = false;
            gate = new OrderGate(
                    fences, Unfinished.plus(fences.all().stream().map(local).toList(), remote));
            isOpen = gate.isOpen();
            release();
        }
    }

    private void askPeers(PeerProgress peers, long nowMs) {
        if (query == null && nowMs >= queryMs + POLL_MS && !remote.stream().allMatch(Unfinished::isEmpty)) {
            queryMs = nowMs;
            query = peers.unfinished(
                    group, topic, fences.all().stream().map(Fences.Fence::epoch).toList());
        }
        CompletableFuture<List<Unfinished>> running = query;
        if (running != null && (running.isDone() || nowMs >= queryMs + QUERY_TIMEOUT_MS)) {
            query = null;
            running.cancel(false);
            if (!running.isCompletedExceptionally()) {
                remote = running.join();
                isOutdated = true;
            }
        }
    }

    private void forgetRemote() {
        remote = Collections.nCopies(fences.all().size(), Unfinished.ANY_KEY);
        query = null;
        queryMs = -POLL_MS;
        isOpen = false;
        isOutdated = true;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Returns how many of a queue's next messages may be read ahead. */
    int readable(QueueLeases queue, int count, long nowMs) {
        long readable = Math.max(0, gate.limit(queue.queueId()) - queue.nextOffset());
        if (readable < count) {
            schedulePoll(nowMs);
        }
        return (int) Math.min(count, readable);
    }

    boolean holds(MessageLease lease) {
        return lease.isChained() && lease.hasKey(key -> gate.holds(lease.queue().queueId(), lease.offset(), key));
    }

    /** Blocks the first message of a key until the gate changes. */
    void hold(MessageLease lease, long nowMs) {
        lease.moveTo(MessageLease.State.BLOCKED, leases.deadlines());
        held.add(lease);
        schedulePoll(nowMs);
    }

    private void release() {
        for (MessageLease lease : held) {
            if (lease.state() == MessageLease.State.BLOCKED) {
                lease.queue().makeReady(lease);
            }
        }
        held.clear();
    }

    private void schedulePoll(long nowMs) {
        if (!isPollScheduled) {
            isPollScheduled = true;
            long _ = leases.deadlines().schedule(this::poll, nowMs + (query == null ? POLL_MS : 1));
        }
    }

    /** Also releases the held messages, which the group's next request gets if it is unordered. */
    private void poll(long nowMs) {
        isPollScheduled = false;
        release();
        wake();
    }

    private void wake() {
        isOutdated = true;
        TopicLeases waiting = leases.topic(group, topic);
        if (waiting != null) {
            waiting.signal();
        }
    }

    /** Called when the group has read, skipped or finished a queue's message. */
    void onProgress(int queueId, long offset) {
        if (!isOutdated && offset < fences.all().get(fences.all().size() - 1).end(queueId)) {
            wake();
        }
    }

    void onOffset(int queueId, long committed) {
        Long before = offsets.put(queueId, (Long) committed);
        if (before != null && committed < before) {
            forgetRemote();
        }
        isOutdated = true;
    }
}

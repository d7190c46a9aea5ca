package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * One fetch across several shards. It reads one shard at a time, each with what is left of the byte limit, so it never
 * reads records that it does not return. If there are none, it watches all shards at once, and reads again when any of
 * them responds. Confined to the caller's event loop.
 */
final class ShardedFetch {
    /** The longest duration of one watch. It is short because the shard keeps a cancelled watch until it expires. */
    private static final long WATCH_MS_MAX = 5_000;

    private static final long REJECTED_PAUSE_MS = 100;

    private final Caller caller;
    private final Fetch fetch;
    private final LongSupplier clockMs;
    private final Callback<Fetched> callback;
    private final int bytesMax;
    private final long deadlineMs;
    private final List<Source> sources;
    private final List<Fetched.Part> parts;
    private final List<Cancellable> calls = new ArrayList<>();

    /** The size of the records read so far, which are charged to the caller. */
    private long bytes;

    /** Counts the steps, so that the late results of an earlier step are ignored. */
    private int step;

    /**
     * Adjacent positions in one shard.
     *
     * @param indexes where they are in the fetch
     */
    private record Source(ShardHandle shard, List<Integer> indexes, List<Fetch.Position> positions) {}

    /** @throws RejectedException if the positions are too many, or name no partition */
    ShardedFetch(Caller caller, Fetch fetch, ShardRouter router, LongSupplier clockMs, Callback<Fetched> callback) {
        this.caller = caller;
        this.fetch = fetch;
        this.clockMs = clockMs;
        this.callback = callback;
        this.bytesMax = Math.max(0, Math.min(fetch.bytesMax(), fetch.profile().readBytesMax));
        this.deadlineMs = clockMs.getAsLong() + fetch.profile().cappedWaitMs(fetch.waitMs());
        this.sources = sources(fetch.positions(), router);
        this.parts = new ArrayList<>(fetch.positions().size());
        fetch.positions().forEach(position -> parts.add(Fetched.Part.unread(position)));
    }

    private static List<Source> sources(List<Fetch.Position> positions, ShardRouter router) {
        if (positions.isEmpty() || positions.size() > Fetch.POSITIONS_MAX) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "partitions: " + positions.size() + " (expected: 1.." + Fetch.POSITIONS_MAX + ")");
        }
        List<Source> sources = new ArrayList<>();
        for (int i = 0; i < positions.size(); i++) {
            Fetch.Position position = positions.get(i);
            if (position.shard() < 0 || position.shard() >= router.count()) {
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        "shard: " + position.shard() + " (expected: 0.." + (router.count() - 1) + ")");
            }
            if (i == 0 || position.shard() != positions.get(i - 1).shard()) {
                sources.add(new Source(router.shard(position.shard()), new ArrayList<>(), new ArrayList<>()));
            }
            Source source = sources.get(sources.size() - 1);
            source.indexes.add(i);
            source.positions.add(position);
        }
        return sources;
    }

    void start() {
        read(0);
    }

    void cancel() {
        endStep();
        caller.memory().release(bytes);
        bytes = 0;
    }

    private void endStep() {
        step++;
        calls.forEach(Cancellable::cancel);
        calls.clear();
    }

    private void read(int sourceIndex) {
        // Another read would wait for the memory that this fetch itself holds.
        boolean isFull = bytes >= bytesMax || (bytes > 0 && !caller.memory().hasCapacity());
        if (sourceIndex == sources.size()) {
            finishOrWatch();
            return;
        }
        Source source = sources.get(sourceIndex);
        Callback<Fetched> next = Callback.of(
                fetched -> {
                    for (int i = 0; i < source.indexes.size(); i++) {
                        set(source.indexes.get(i), fetched.parts().get(i));
                    }
                    read(sourceIndex + 1);
                },
                failure -> {
                    source.indexes.forEach(
                            i -> set(i, Fetched.Part.failed(fetch.positions().get(i), failure)));
                    read(sourceIndex + 1);
                });
        if (source.shard.state() == ShardHandle.State.LEADERLESS) {
            // a call would wait for the election, and hold up the other shards
            next.onRejected(new RejectedException(
                    ErrorCode.STOPPED, source.shard.brokerName() + " has no leader; try again later"));
        } else {
            call(
                    source.shard,
                    new ReadPartitions(
                            fetch.profile(),
                            fetch.group(),
                            source.positions,
                            isFull ? 0 : (int) (bytesMax - bytes),
                            bytes == 0,
                            fetch.readsUncommitted()),
                    next);
        }
    }

    private void set(int index, Fetched.Part part) {
        parts.set(index, part);
        long partBytes = part.sizeBytes();
        caller.memory().hold(partBytes);
        bytes += partBytes;
    }

    private void finishOrWatch() {
        long waitMs = Math.min(deadlineMs - clockMs.getAsLong(), WATCH_MS_MAX);
        boolean isEmpty = true;
        for (Fetched.Part part : parts) {
            isEmpty = isEmpty && part.error() == null && part.result().kind() == OffsetReadResult.Kind.NOTHING;
        }
        if (!isEmpty || waitMs <= 0 || !caller.isOpen()) {
            cancel();
            callback.onSuccess(new Fetched(parts));
            return;
        }
        // If a watch fails for a lasting reason, the next read reports it.
        Callback<Boolean> next = Callback.of(done -> read(0), failure -> readAfterPause());
        int watching = step;
        Map<ShardHandle, List<Fetch.Position>> byShard = new LinkedHashMap<>();
        sources.forEach(source -> byShard.computeIfAbsent(source.shard, shard -> new ArrayList<>())
                .addAll(source.positions));
        byShard.forEach((shard, positions) -> {
            if (step == watching) {
                call(shard, new AwaitPartitions(fetch.group(), positions, waitMs, fetch.readsUncommitted()), next);
            }
        });
    }

    private void readAfterPause() {
        int pausing = step;
        long remainingMs = Math.max(0, deadlineMs - clockMs.getAsLong());
        caller.callerLoop().later(Math.min(REJECTED_PAUSE_MS, remainingMs), () -> {
            if (step == pausing) {
                read(0);
            }
        });
    }

    /** Adds a call to the current step. The first of these calls to complete ends the step. */
    private <R> void call(ShardHandle shard, ShardRequest<R> request, Callback<R> next) {
        int started = step;
        Cancellable call = shard.call(
                caller,
                request,
                Callback.<R>of(
                        result -> {
                            if (step == started) {
                                endStep();
                                next.onSuccess(result);
                            }
                        },
                        failure -> {
                            if (step == started) {
                                endStep();
                                next.onRejected(failure);
                            }
                        }));
        if (step == started) {
            calls.add(call);
        }
    }
}

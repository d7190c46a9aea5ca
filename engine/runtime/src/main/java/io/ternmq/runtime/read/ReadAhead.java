package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions without waiting for messages. While a partition has a backlog, its next batch is prefetched. A
 * partition holds at most two responses. Not thread-safe.
 */
final class ReadAhead {
    /** With responses of 512 KiB, a reader holds about 8 MiB at most. */
    static final int PARTITIONS_MAX = 8;

    /** A response with this many messages is taken as a sign of a backlog. */
    static final int BACKLOG_COUNT_MIN = 64;

    private final Function<ReadRequest, CompletableFuture<ReadResponse>> engine;
    private final int fetchCount;
    private final Map<Partition, Fetched> fetched = new HashMap<>();

    /**
     * @param offset where the buffered response continues
     * @param following the request for the messages after it; null if none was sent
     */
    private record Fetched(
            long offset, ReadResponse buffered, @Nullable CompletableFuture<ReadResponse> following) {}

    /** @param fetchCount the messages to request ahead; 0 to request only what the caller asks for */
    ReadAhead(Function<ReadRequest, CompletableFuture<ReadResponse>> engine, int fetchCount) {
        this.engine = engine;
        this.fetchCount = fetchCount;
    }

    /** Blocks for the response. */
    ReadResponse read(ReadRequest request) {
        Fetched ahead = fetched.remove(request.partition());
        if (ahead == null || ahead.offset() != request.offset()) {
            return take(request, Awaiting.get(engine.apply(request)));
        }
        CompletableFuture<ReadResponse> following = ahead.following();
        if (!ahead.buffered().messages().isEmpty() || following == null) {
            return take(request, ahead.buffered(), following);
        }
        // A prefetched empty response or failure may be stale by now. Keep the offset, because it may come from a
        // reset.
        var empty = new ReadResponse(List.of(), request.offset());
        ReadResponse response = Awaiting.get(following.exceptionally(failure -> empty));
        return response.messages().isEmpty()
                ? take(request, Awaiting.get(engine.apply(at(request, response.nextOffset(), request.countMax()))))
                : take(request, response);
    }

    private ReadResponse take(ReadRequest request, ReadResponse response) {
        boolean readsAhead =
                fetchCount > 0 && response.messages().size() >= BACKLOG_COUNT_MIN && fetched.size() < PARTITIONS_MAX;
        return take(
                request, response, readsAhead ? engine.apply(at(request, response.nextOffset(), fetchCount)) : null);
    }

    /** Returns as many of the messages as were requested, and keeps the rest. */
    private ReadResponse take(
            ReadRequest request, ReadResponse response, @Nullable CompletableFuture<ReadResponse> following) {
        List<StoredMessage> messages = response.messages();
        int count = Math.min(request.countMax(), messages.size());
        long nextOffset = count < messages.size() ? messages.get(count).offset() : response.nextOffset();
        if (count < messages.size() || following != null) {
            var rest = new ReadResponse(messages.subList(count, messages.size()), response.nextOffset());
            fetched.put(request.partition(), new Fetched(nextOffset, rest, following));
        }
        return new ReadResponse(messages.subList(0, count), nextOffset);
    }

    private static ReadRequest at(ReadRequest request, long offset, int countMax) {
        return new ReadRequest(request.group(), request.partition(), offset, request.filter(), countMax, Duration.ZERO);
    }

    void discard(Partition partition) {
        fetched.remove(partition);
    }
}

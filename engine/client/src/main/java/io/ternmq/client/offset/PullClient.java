package io.ternmq.client.offset;

import io.ternmq.UnavailableException;
import io.ternmq.client.message.BatchCodecs;
import io.ternmq.client.message.ExactTagFilter;
import io.ternmq.client.message.RecordReader;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.ReaderState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.message.RecordBatchLayout;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.PullRedirect;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/** Pulls messages by offset. Thread-safe. */
public final class PullClient {
    /** The most messages that a TernMQ server returns for one pull. */
    public static final int COUNT_MAX = 4_096;

    /** The most bytes that a TernMQ server returns for one pull, if asked to. */
    private static final int BYTES_MAX = 512 * 1024;

    private static final long WAIT_MS_MAX = 20_000;
    /**
     * Extra time to wait for the response to a long poll. RocketMQ checks for expired polls only every five seconds,
     * so it responds late. The late response must not be missed, because it may carry an offset reset, which the
     * broker sends only once.
     */
    private static final long GRACE_MS = 10_000;

    private final RouteCache routeCache;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final long timeoutMs;
    private final String zone;
    private final FollowerChoice followers;

    public PullClient(RouteCache routeCache, EpochClock clock, NanoClock nanoClock, long timeoutMs) {
        this(routeCache, clock, nanoClock, timeoutMs, "");
    }

    /** @param zone the zone in which to read from followers; empty for any */
    public PullClient(RouteCache routeCache, EpochClock clock, NanoClock nanoClock, long timeoutMs, String zone) {
        this.zone = zone;
        this.routeCache = routeCache;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.timeoutMs = timeoutMs;
        this.followers = new FollowerChoice(nanoClock);
    }

    /**
     * The messages of a pull, in order, and the offset at which the next pull starts.
     *
     * @param queueNo see {@link OffsetReadResult#queueNo}
     * @param epoch the partition's, or {@link EpochHistory#NO_EPOCH}
     */
    public record Found(List<StoredMessage> messages, long nextOffset, int queueNo, int epoch) {}

    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        return read(request, OffsetReadResult.UNKNOWN_QUEUE)
                .thenApply(found -> new ReadResponse(found.messages(), found.nextOffset()));
    }

    /** @param queueNo that of the reader's last response. If the topic was recreated since, it is read from its start. */
    CompletableFuture<Found> read(ReadRequest request, int queueNo) {
        ExactTagFilter tags = ExactTagFilter.of(request.filter());
        RecordReader records = new RecordReader(
                request.partition().topic(), request.partition().broker());
        return read(request, new Decoder(records, tags), queueNo, deadlineNs(request));
    }

    private record Decoder(RecordReader records, ExactTagFilter tags) {}

    private long deadlineNs(ReadRequest request) {
        return nanoClock.nanoTime() + request.waitAtMost().toNanos();
    }

    private CompletableFuture<Found> read(ReadRequest request, Decoder decoder, int queueNo, long deadlineNs) {
        return pull(request, decoder, deadlineNs).thenCompose(response -> {
            if (ReaderState.of(request.history()).isOutdatedBy(response.epoch())) {
                return CompletableFuture.completedFuture(response); // the reader must learn its new offset first
            }
            if (OffsetReadResult.isRecreated(queueNo, response.queueNo())) {
                return read(at(request, 0, response.epoch()), decoder, response.queueNo(), deadlineNs);
            }
            boolean timedOut = nanoClock.nanoTime() - deadlineNs >= 0;
            if (!response.messages().isEmpty() || timedOut) {
                return CompletableFuture.completedFuture(response);
            }
            // Everything was filtered out, or the offset moved: continue from the offset that the server
            // returned.
            return read(at(request, response.nextOffset(), response.epoch()), decoder, response.queueNo(), deadlineNs);
        });
    }

    /** Pulls from the follower that the last response named, if any, and from the leader if that fails. */
    private CompletableFuture<Found> pull(ReadRequest request, Decoder decoder, long deadlineNs) {
        HostPort follower = followers.next(request);
        if (follower == null) {
            return pullFromLeader(request, decoder, deadlineNs);
        }
        // Do not long-poll: the follower should have messages, and a short timeout detects a frozen follower sooner.
        return pull(routeCache.connection(follower), request, decoder, nanoClock.nanoTime())
                .exceptionallyCompose(failure -> {
                    if (WireErrors.cause(failure) instanceof UnavailableException) {
                        followers.onFailure(follower);
                    }
                    return pullFromLeader(request, decoder, deadlineNs);
                });
    }

    private CompletableFuture<Found> pullFromLeader(ReadRequest request, Decoder decoder, long deadlineNs) {
        return routeCache
                .find(request.partition())
                .thenCompose(serverConnection -> pull(serverConnection, request, decoder, deadlineNs));
    }

    private CompletableFuture<Found> pull(
            ServerConnection serverConnection, ReadRequest request, Decoder decoder, long deadlineNs) {
        // Rounded up, because a response before the deadline would cause another pull.
        long remainingMs = -Math.floorDiv(nanoClock.nanoTime() - deadlineNs, TimeUnit.MILLISECONDS.toNanos(1));
        long waitMs = Math.max(0, Math.min(WAIT_MS_MAX, remainingMs));
        int flags = PullRequest.FLAG_SUBSCRIPTION | (waitMs > 0 ? PullRequest.FLAG_SUSPEND : 0);
        var call = new Call(RequestCode.PULL_MESSAGE, what(request), timeoutMs).field(WideRecords.FIELD, "true");
        return (zone.isEmpty() ? call : call.field(PullRedirect.ZONE, zone))
                .longPoll(waitMs > 0 ? waitMs + GRACE_MS : 0)
                .field("consumerGroup", request.group())
                .field("topic", request.partition().topic())
                .field("queueId", request.partition().id())
                .field("queueOffset", request.offset())
                .field(EpochHistory.FIELD, ReaderState.of(request.history()).epoch())
                .field("maxMsgNums", request.countMax())
                .field("maxMsgBytes", BYTES_MAX)
                .field(RecordBatchLayout.FIELD, decoder.records.acceptsBatches())
                .field(BatchCompression.FIELD, BatchCodecs.readable())
                .field("sysFlag", flags)
                .field("commitOffset", 0)
                .field("suspendTimeoutMillis", waitMs)
                .field("subscription", request.filter().expression())
                .field("subVersion", clock.time())
                .field("expressionType", ExactTagFilter.language(request.filter()))
                .field("bname", request.partition().broker())
                .to(serverConnection, response -> decode(request, decoder, response));
    }

    private static String what(ReadRequest request) {
        return "read " + request.partition();
    }

    private Found decode(ReadRequest request, Decoder decoder, RemotingFrame response) {
        followers.onResponse(request, response.get(PullRedirect.ADDRESS));
        int queueNo = (int) response.getLong(OffsetReadResult.QUEUE_NO_FIELD, OffsetReadResult.UNKNOWN_QUEUE);
        int epoch = response.getInt(EpochHistory.FIELD, EpochHistory.NO_EPOCH);
        return switch (response.code()) {
            case ResponseCode.SUCCESS ->
                new Found(
                        decoder.tags.matching(decoder.records.read(response.body())),
                        response.getLong("nextBeginOffset"),
                        queueNo,
                        epoch);
            case ResponseCode.PULL_NOT_FOUND ->
                new Found(List.of(), response.getLong("nextBeginOffset", request.offset()), queueNo, epoch);
            case ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED ->
                new Found(List.of(), response.getLong("nextBeginOffset"), queueNo, epoch);
            default -> {
                routeCache.invalidate(request.partition().topic());
                throw WireErrors.rejected(what(request), response);
            }
        };
    }

    private static ReadRequest at(ReadRequest request, long offset, int epoch) {
        return new ReadRequest(
                request.group(),
                request.partition(),
                offset,
                request.filter(),
                request.countMax(),
                request.waitAtMost(),
                ReaderState.initial(epoch));
    }
}

package io.ternmq.client.offset;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.client.wire.ConnectionListener;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.ReaderState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.receive.OffsetReadResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads by offset, and notices when a log has lost its end. A restored or rescued server gives the lost offsets to new
 * messages, which a running reader would skip. The server notices that by the reader's epoch. Other servers have no
 * epochs, and a directory may be replaced by an earlier copy, so the first response after any new connection is also
 * held back until the reader's last message is confirmed. Thread-safe.
 */
public final class ValidatedReads implements ConnectionListener {
    private static final Logger LOG = LoggerFactory.getLogger(ValidatedReads.class);

    /** How far the new server's clock may be behind both the old server's and this client's. */
    private static final long CLOCK_SKEW_MS = 60_000;

    private final PullClient pulls;
    private final OffsetClient offsets;
    private final EpochClock clock;
    private final AtomicLong connectCount = new AtomicLong();

    /** A message, told apart from a later one at the same offset by its times. */
    private record Sample(long offset, Instant sentAt, Instant storedAt) {
        static Sample of(StoredMessage message) {
            return new Sample(message.offset(), message.sentAt(), message.storedAt());
        }
    }

    /**
     * A reader's last message.
     *
     * @param readMs when it arrived, by this client's clock
     * @param connectCount the count at which the log was last known to have it
     */
    private record LastRead(Sample sample, long readMs, long connectCount) {}

    /** @param queueNo see {@link OffsetReadResult#queueNo} */
    private record ReaderHistory(int queueNo, @Nullable LastRead last) {
        static final ReaderHistory NONE = new ReaderHistory(OffsetReadResult.UNKNOWN_QUEUE, null);
    }

    public ValidatedReads(PullClient pulls, OffsetClient offsets, EpochClock clock) {
        this.pulls = pulls;
        this.offsets = offsets;
        this.clock = clock;
    }

    @Override
    public void opened(ServerConnection serverConnection) {
        connectCount.incrementAndGet();
    }

    @Override
    public void lost(ServerConnection serverConnection) {}

    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        ReaderState state = ReaderState.of(request.history());
        ReaderHistory history = state.detail() instanceof ReaderHistory known ? known : ReaderHistory.NONE;
        return pulls.read(request, history.queueNo()).thenCompose(response -> {
            boolean isNewEpoch = state.isOutdatedBy(response.epoch());
            if (isNewEpoch && response.nextOffset() < request.offset()) {
                LOG.warn(
                        "The server no longer has the messages before offset {} of {}, as after a restore; resuming at offset {}",
                        request.offset(),
                        request.partition(),
                        response.nextOffset());
            }
            LastRead last = isNewEpoch || OffsetReadResult.isRecreated(history.queueNo(), response.queueNo())
                    ? null
                    : history.last();
            long count = connectCount.get();
            if (last == null || last.connectCount() == count) {
                return CompletableFuture.completedFuture(withHistory(response, last, count));
            }
            return isIntact(request.partition(), last.sample())
                    .thenCompose(isIntact -> isIntact
                            ? CompletableFuture.completedFuture(withHistory(response, last, count))
                            : rewind(request, last));
        });
    }

    private ReadResponse withHistory(PullClient.Found response, @Nullable LastRead earlier, long count) {
        List<StoredMessage> messages = response.messages();
        LastRead last = null;
        if (!messages.isEmpty()) {
            last = new LastRead(Sample.of(messages.get(messages.size() - 1)), clock.time(), count);
        } else if (earlier != null) {
            last = new LastRead(earlier.sample(), earlier.readMs(), count);
        }
        return new ReadResponse(
                messages,
                response.nextOffset(),
                new ReaderState(response.epoch(), new ReaderHistory(response.queueNo(), last)));
    }

    /** Retention and compaction remove messages without moving the end back, so a gap below the end is no loss. */
    private CompletableFuture<Boolean> isIntact(Partition partition, Sample sample) {
        var again =
                new ReadRequest(ReadRequest.TOOLS_GROUP, partition, sample.offset(), Filter.all(), 1, Duration.ZERO);
        return offsets.range(partition)
                .thenCompose(range -> range.end() <= sample.offset()
                        ? CompletableFuture.completedFuture(false)
                        : pulls.read(again)
                                .thenApply(found -> found.messages().stream()
                                        .filter(message -> message.offset() == sample.offset())
                                        .allMatch(message -> Sample.of(message).equals(sample))))
                .exceptionallyCompose(failure -> {
                    Throwable cause = WireErrors.cause(failure);
                    if (!(cause instanceof InvalidRequestException)) {
                        return CompletableFuture.failedFuture(cause);
                    }
                    // RocketMQ's ACLs can deny the tools group to a user who may consume.
                    LOG.warn("Cannot confirm the position in {} after a reconnect: {}", partition, cause.getMessage());
                    return CompletableFuture.completedFuture(true);
                });
    }

    /** Whatever has taken a lost offset was stored after the lost message was read. */
    private CompletableFuture<ReadResponse> rewind(ReadRequest request, LastRead lost) {
        long fromMs = Math.min(lost.sample().storedAt().toEpochMilli(), lost.readMs()) - CLOCK_SKEW_MS;
        return offsets.at(request.partition(), Instant.ofEpochMilli(fromMs)).thenApply(found -> {
            long offset = Math.min(found, request.offset());
            LOG.warn(
                    "The server no longer has the message at offset {} of {}, as after a restore; resuming at offset"
                            + " {}, so some messages may be redelivered",
                    lost.sample().offset(),
                    request.partition(),
                    offset);
            return new ReadResponse(List.of(), offset);
        });
    }
}

package io.ternmq.remoting.pull;

import io.netty.buffer.Unpooled;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.remoting.PullRedirect;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.PulledPositions;
import io.ternmq.remoting.context.RecordBuffer;
import org.jspecify.annotations.Nullable;

/** Builds a pull response: the records, and the next offset. */
final class PullResponseBuilder
        implements ResponseCollector<RecordBuffer, OffsetReadResult>, ResponseCollector.Redirectable {
    private final Exchange exchange;
    private final PulledPositions.Queue queue;
    private final long offset;
    private final boolean isOwnClient;
    private final boolean isBatched;
    private final int codecs;
    private final @Nullable String zone;
    private @Nullable RecordBuffer records;
    private long @Nullable [] locations;
    private int nextBrokerId;
    private @Nullable String nextAddress;

    PullResponseBuilder(
            Exchange exchange,
            PulledPositions.Queue queue,
            long offset,
            boolean isOwnClient,
            int codecs,
            @Nullable String zone) {
        this.codecs = codecs;
        this.zone = zone;
        this.isOwnClient = isOwnClient;
        // No batches via the external address, because the gateway must rewrite each full record.
        this.isBatched = isOwnClient && exchange.connection().externalAddress() == null;
        this.exchange = exchange;
        this.queue = queue;
        this.offset = offset;
    }

    @Override
    public String follower() {
        return exchange.connection().follower();
    }

    @Override
    public @Nullable String zone() {
        return zone;
    }

    @Override
    public void onLocated(long[] newLocations) {
        locations = newLocations;
    }

    @Override
    public void onRedirect(int brokerId, String address) {
        nextBrokerId = brokerId;
        nextAddress = address;
    }

    @Override
    public RecordBuffer begin(int bytesExpected, boolean isQuick) {
        discard();
        RecordBuffer buffer = new RecordBuffer(exchange, bytesExpected, isBatched ? new RecordBatchWriter() : null);
        buffer.setCodecs(codecs);
        records = buffer;
        return buffer;
    }

    @Override
    public void discard() {
        if (records != null) {
            records.buffer().release();
            records = null;
        }
    }

    @Override
    public void onSuccess(OffsetReadResult end) {
        if (!isOwnClient && end.kind() != OffsetReadResult.Kind.OUT_OF_RANGE) {
            exchange.connection().pulledPositions().onPulled(queue, end.epochs().current(), end.nextOffset());
        }
        exchange.begin(code(end.kind()), null)
                .field(PullRedirect.BROKER_ID, nextBrokerId)
                .field(PullRedirect.ADDRESS, nextAddress)
                .field(PullRedirect.LOCATED_FROM, locations == null ? null : Long.toString(offset))
                .field(OffsetReadResult.QUEUE_NO_FIELD, isOwnClient ? Integer.toString(end.queueNo()) : null)
                .field(
                        EpochHistory.FIELD,
                        isOwnClient ? Integer.toString(end.epochs().current()) : null)
                .field("nextBeginOffset", end.nextOffset())
                .field("minOffset", end.minOffset())
                .field("maxOffset", end.maxOffset());
        if (locations != null) {
            exchange.end(Unpooled.copyLong(locations));
        } else if (records == null) {
            exchange.end();
        } else {
            exchange.end(records.finish());
        }
    }

    @Override
    public void onRejected(RejectedException rejection) {
        exchange.reject(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        exchange.respond(ResponseCode.SYSTEM_ERROR, detail);
    }

    private static int code(OffsetReadResult.Kind kind) {
        return switch (kind) {
            case FOUND -> ResponseCode.SUCCESS;
            case NOTHING -> ResponseCode.PULL_NOT_FOUND;
            case PASSED_OVER -> ResponseCode.PULL_RETRY_IMMEDIATELY;
            case OUT_OF_RANGE -> ResponseCode.PULL_OFFSET_MOVED;
        };
    }
}

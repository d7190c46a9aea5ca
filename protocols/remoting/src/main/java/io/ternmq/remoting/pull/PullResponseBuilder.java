package io.ternmq.remoting.pull;

import io.ternmq.broker.receive.OffsetReadResult;
import io.ternmq.broker.receive.ResponseCollector;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RecordBuffer;
import io.ternmq.shard.command.RejectedException;
import org.jspecify.annotations.Nullable;

/** Builds a pull response: the records as stored, and the next offset. */
final class PullResponseBuilder implements ResponseCollector<RecordBuffer, OffsetReadResult> {
    private final Exchange exchange;
    private @Nullable RecordBuffer records;

    PullResponseBuilder(Exchange exchange) {
        this.exchange = exchange;
    }

    @Override
    public RecordBuffer begin(int bytesExpected, boolean isQuick) {
        discard();
        RecordBuffer buffer = new RecordBuffer(exchange.connection(), bytesExpected);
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
        exchange.begin(code(end.kind()), null)
                .field("suggestWhichBrokerId", 0)
                .field("nextBeginOffset", end.nextOffset())
                .field("minOffset", end.minOffset())
                .field("maxOffset", end.maxOffset());
        if (records == null) {
            exchange.end();
        } else {
            exchange.end(records.buffer());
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

package io.ternmq.remoting.pull;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.receive.Gathering;
import io.ternmq.broker.receive.ReadEnd;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.RecordBuffer;
import io.ternmq.remoting.connection.Exchange;
import org.jspecify.annotations.Nullable;

/** Builds a pull response: the records as stored, and the next offset. */
final class PullAnswer implements Gathering<RecordBuffer, ReadEnd> {
    private final Exchange exchange;
    private @Nullable RecordBuffer records;

    PullAnswer(Exchange exchange) {
        this.exchange = exchange;
    }

    @Override
    public RecordBuffer begin(int bytesExpected, boolean isQuick) {
        drop();
        RecordBuffer begun = new RecordBuffer(exchange.connection(), bytesExpected);
        records = begun;
        return begun;
    }

    @Override
    public void drop() {
        if (records != null) {
            records.take().release();
            records = null;
        }
    }

    @Override
    public void done(ReadEnd end) {
        exchange.begin(code(end.kind()), null)
                .field("suggestWhichBrokerId", 0)
                .field("nextBeginOffset", end.nextOffset())
                .field("minOffset", end.minOffset())
                .field("maxOffset", end.maxOffset());
        if (records == null) {
            exchange.end();
        } else {
            exchange.end(records.take());
        }
    }

    @Override
    public void refused(RefusedException why) {
        exchange.refuse(why);
    }

    @Override
    public void unknown(String detail) {
        exchange.answer(ResponseCode.SYSTEM_ERROR, detail);
    }

    private static int code(ReadEnd.Kind kind) {
        return switch (kind) {
            case FOUND -> ResponseCode.SUCCESS;
            case NOTHING -> ResponseCode.PULL_NOT_FOUND;
            case PASSED_OVER -> ResponseCode.PULL_RETRY_IMMEDIATELY;
            case OUT_OF_RANGE -> ResponseCode.PULL_OFFSET_MOVED;
        };
    }
}

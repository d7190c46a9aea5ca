package io.ternmq.remoting.lease;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.TakenSink;
import io.ternmq.broker.receive.TakeEnd;
import io.ternmq.broker.receive.TakeGathering;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.RecordBuffer;
import io.ternmq.remoting.connection.Exchange;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a POP response. Records are sent as stored, except that the redelivery count is updated and retry topic
 * messages are rewritten.
 */
final class PopAnswer implements TakeGathering {
    private final Exchange exchange;
    private final PopRequest pop;
    private final RetryCopies copies;
    private @Nullable RecordBuffer records;
    private long popTimeMs;

    PopAnswer(Exchange exchange, PopRequest pop, String brokerName) {
        this.exchange = exchange;
        this.pop = pop;
        this.copies = new RetryCopies(pop, brokerName);
    }

    @Override
    public void taken(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public TakenSink begin(int bytesExpected, boolean isQuick) {
        drop();
        RecordBuffer begun = new RecordBuffer(exchange.connection(), bytesExpected);
        records = begun;
        return (record, lease) -> accept(begun, record, lease);
    }

    private TakenSink.Answer accept(RecordBuffer into, MessageRecord record, TakenSink.Taken lease) {
        if (!lease.from().topic().equals(pop.topic())) {
            UnsafeBuffer copy =
                    copies.copy(record, popTimeMs, lease.from().queueId(), lease.offset(), lease.reconsumeTimes());
            if (copy == null) {
                return TakenSink.Answer.UNFIT;
            }
            return into.accept(copy, 0, copy.capacity(), lease.offset())
                    ? TakenSink.Answer.TAKEN
                    : TakenSink.Answer.FULL;
        }
        if (!into.accept(record.buffer(), lease.index(), lease.length(), lease.offset())) {
            return TakenSink.Answer.FULL;
        }
        if (lease.reconsumeTimes() != record.reconsumeTimes()) {
            into.setInt(MessageRecordLayout.reconsumeTimes(record.sysFlag()), lease.reconsumeTimes());
        }
        return TakenSink.Answer.TAKEN;
    }

    @Override
    public long bytes() {
        return records == null ? 0 : records.take().readableBytes();
    }

    @Override
    public void drop() {
        if (records != null) {
            records.take().release();
            records = null;
        }
    }

    /** Clients require the first four fields in every response. */
    @Override
    public void done(TakeEnd end) {
        RemotingFrameEncoder answer = exchange.begin(code(end.kind()), null)
                .field("popTime", end.popTimeMs())
                .field("invisibleTime", pop.invisibleMs())
                .field("reviveQid", pop.reviveQueueId())
                .field("restNum", end.restCount());
        if (records == null) {
            exchange.end();
            return;
        }
        OffsetsText texts = new OffsetsText(end.deliveries());
        answer.field("startOffsetInfo", texts.starts()).field("msgOffsetInfo", texts.offsets());
        if (pop.ordered() && !texts.counts().isEmpty()) {
            answer.field("orderCountInfo", texts.counts());
        }
        exchange.end(records.take());
    }

    @Override
    public void refused(RefusedException why) {
        exchange.refuse(why);
    }

    @Override
    public void unknown(String detail) {
        exchange.answer(ResponseCode.SYSTEM_ERROR, detail);
    }

    private int code(TakeEnd.Kind kind) {
        return switch (kind) {
            case FOUND -> ResponseCode.SUCCESS;
            case NOTHING -> pop.waitMs() == 0 ? ResponseCode.PULL_NOT_FOUND : ResponseCode.POLLING_TIMEOUT;
            case TOO_MANY_WAIT -> ResponseCode.POLLING_FULL;
        };
    }
}

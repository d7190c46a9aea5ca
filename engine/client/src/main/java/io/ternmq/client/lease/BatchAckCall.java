package io.ternmq.client.lease;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ternmq.TernMQException;
import io.ternmq.client.json.JsonText;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The request that acknowledges several messages of one group. */
final class BatchAckCall extends Request {

    private final List<AckCall> all;
    private final AckCall first;

    BatchAckCall(List<AckCall> all) {
        this.all = all;
        this.first = all.get(0);
    }

    /** The messages of one queue in one POP response. */
    private record PopKey(
            String topic,
            char mark,
            long startOffset,
            int queueId,
            int reviveQueueId,
            long popTimeMs,
            long invisibleMs) {

        static PopKey of(AckCall one) {
            ReceiptHandle handle = one.handle();
            return new PopKey(
                    one.topic(),
                    handle.mark(),
                    handle.startOffset(),
                    handle.queueId(),
                    handle.reviveQueueId(),
                    handle.popTimeMs(),
                    handle.invisibleMs());
        }

        /** Compares without allocating a key. */
        boolean matches(AckCall one) {
            ReceiptHandle handle = one.handle();
            return popTimeMs == handle.popTimeMs()
                    && queueId == handle.queueId()
                    && startOffset == handle.startOffset()
                    && mark == handle.mark()
                    && reviveQueueId == handle.reviveQueueId()
                    && invisibleMs == handle.invisibleMs()
                    && topic.equals(one.topic());
        }
    }

    @Override
    protected String description() {
        return "acknowledge " + all.size() + " messages";
    }

    @Override
    protected int heldBytes() {
        return all.size() * first.heldBytes();
    }

    @Override
    protected int count() {
        return all.size();
    }

    @Override
    protected long timeoutMs() {
        return first.timeoutMs();
    }

    @Override
    protected void write(RequestWriter out) {
        out.begin(RequestCode.BATCH_ACK_MESSAGE).end(JsonText.of(this::writeBody));
    }

    private void writeBody(JsonGenerator json) throws IOException {
        Map<PopKey, BitSet> offsets = offsets();
        json.writeStartObject();
        json.writeStringField("brokerName", first.handle().broker());
        json.writeArrayFieldStart("acks");
        for (Map.Entry<PopKey, BitSet> row : offsets.entrySet()) {
            PopKey popKey = row.getKey();
            json.writeStartObject();
            json.writeStringField("c", first.context().group());
            json.writeStringField("t", popKey.topic());
            json.writeStringField("r", String.valueOf(popKey.mark()));
            json.writeNumberField("so", popKey.startOffset());
            json.writeNumberField("q", popKey.queueId());
            json.writeNumberField("rq", popKey.reviveQueueId());
            json.writeNumberField("pt", popKey.popTimeMs());
            json.writeNumberField("it", popKey.invisibleMs());
            json.writeBinaryField("b", row.getValue().toByteArray());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /** Groups offsets by POP response. Acknowledgements of the same response are usually adjacent. */
    private Map<PopKey, BitSet> offsets() {
        Map<PopKey, BitSet> offsets = new LinkedHashMap<>();
        PopKey last = PopKey.of(first);
        BitSet bits = new BitSet();
        offsets.put(last, bits);
        for (AckCall one : all) {
            if (!last.matches(one)) {
                last = PopKey.of(one);
                bits = offsets.computeIfAbsent(last, popKey -> new BitSet());
            }
            bits.set((int) (one.handle().offset() - one.handle().startOffset()));
        }
        return offsets;
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame response) {
        if (response != null && response.code() == ResponseCode.SUCCESS) {
            all.forEach(AckCall::complete);
        } else {
            all.forEach(AckCall::submitAlone);
        }
    }

    @Override
    protected void fail(TernMQException failure) {
        for (AckCall one : all) {
            one.fail(failure);
        }
    }
}

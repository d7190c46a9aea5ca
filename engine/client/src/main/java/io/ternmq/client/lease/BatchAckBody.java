package io.ternmq.client.lease;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.remoting.ReceiptHandle;
import java.io.IOException;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes a batch acknowledgement: one bitmap of offsets for each queue of each POP response. */
final class BatchAckBody {
    /**
     * The maximum size of a bitmap. It has one bit per offset, starting at the queue's first offset in the POP
     * response.
     */
    private static final int BITS_MAX = 8_192;

    private BatchAckBody() {}

    /** The messages of one queue in one POP response. */
    private record PopKey(
            String topic,
            char mark,
            long startOffset,
            int queueId,
            int reviveQueueId,
            long popTimeMs,
            long invisibleMs) {
        static PopKey of(PopHandle one) {
            ReceiptHandle handle = one.receipt();
            return new PopKey(
                    one.topic(),
                    handle.mark(),
                    handle.startOffset(),
                    handle.queueId(),
                    handle.reviveQueueId(),
                    handle.popTimeMs(),
                    handle.invisibleMs());
        }
    }

    /** Returns whether a batch can hold the message. */
    static boolean fits(PopHandle handle, long offset) {
        long bit = offset - handle.receipt().startOffset();
        return bit >= 0 && bit < BITS_MAX;
    }

    /** @param acks must all be for the same broker, and each must pass {@link #fits} */
    static byte[] encode(String group, PendingAcks acks) {
        Map<PopKey, BitSet> offsets = offsets(acks);
        return JsonText.of(json -> write(json, acks.handle(0).receipt().broker(), group, offsets));
    }

    private static void write(JsonGenerator json, String broker, String group, Map<PopKey, BitSet> offsets)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("brokerName", broker);
        json.writeArrayFieldStart("acks");
        for (Map.Entry<PopKey, BitSet> row : offsets.entrySet()) {
            PopKey popKey = row.getKey();
            json.writeStartObject();
            json.writeStringField("c", group);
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
    @SuppressWarnings("ReferenceEquality") // the identity comparison is only a fast path
    private static Map<PopKey, BitSet> offsets(PendingAcks acks) {
        Map<PopKey, BitSet> offsets = new LinkedHashMap<>();
        var byHandle = new IdentityHashMap<PopHandle, BitSet>(); // several handlers interleave their responses
        int next = 0;
        while (next < acks.count()) {
            PopHandle handle = acks.handle(next);
            long startOffset = handle.receipt().startOffset();
            BitSet bits = byHandle.computeIfAbsent(
                    handle, first -> offsets.computeIfAbsent(PopKey.of(first), popKey -> new BitSet()));
            for (; next < acks.count() && acks.handle(next) == handle; next++) {
                bits.set((int) (acks.offset(next) - startOffset));
            }
        }
        return offsets;
    }
}

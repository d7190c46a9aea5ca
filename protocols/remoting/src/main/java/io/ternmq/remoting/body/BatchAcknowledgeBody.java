package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/** Parses the body of a batch acknowledgement request. */
public final class BatchAcknowledgeBody {
    private BatchAcknowledgeBody() {}

    /**
     * The acknowledged messages of one queue from one POP response.
     *
     * @param topic the topic name used by the client
     * @param mark a digit that tells whether the queue belongs to the topic or to the group's retry topic
     * @param startOffset the message offset that bit 0 of {@code offsets} stands for
     * @param popTimeMs when the messages were delivered
     * @param offsets one bit per acknowledged message; must not be modified
     */
    public record Row(
            String group, String topic, char mark, long startOffset, int queueId, long popTimeMs, BitSet offsets) {}

    public static List<Row> parse(ByteBuf body) {
        return JsonStreams.readList(body, "acks", BatchAcknowledgeBody::row);
    }

    /** Returns the broker that the request is for, or an empty string. */
    public static String brokerName(ByteBuf body) {
        String[] found = {""};
        JsonStreams.readObject(
                body, (name, value) -> found[0] = name.equals("brokerName") ? value.getText() : found[0]);
        return found[0];
    }

    private static Row row(JsonParser json) throws IOException {
        Builder builder = new Builder();
        JsonStreams.readFields(json, builder::field);
        if (builder.group.isEmpty() || builder.topic.isEmpty()) {
            throw new BodyFormatException(
                    "acks: '" + builder.group + "' and '" + builder.topic + "' (expected: a group in c, a topic in t)");
        }
        return new Row(
                builder.group,
                builder.topic,
                builder.mark,
                builder.startOffset,
                builder.queueId,
                builder.popTimeMs,
                builder.offsets);
    }

    /** Accepts both short and long field names. Clients write the short ones. */
    private static final class Builder {
        private String group = "";
        private String topic = "";
        private char mark = '0';
        private long startOffset;
        private int queueId;
        private long popTimeMs;
        private BitSet offsets = new BitSet();

        void field(String name, JsonParser value) throws IOException {
            switch (name) {
                case "c", "consumerGroup" -> group = value.getText();
                case "t", "topic" -> topic = value.getText();
                case "r", "retry" -> mark = mark(value.getText());
                case "so", "startOffset" -> startOffset = value.getLongValue();
                case "q", "queueId" -> queueId = value.getIntValue();
                case "pt", "popTime" -> popTimeMs = value.getLongValue();
                case "b", "bitSet" -> offsets = BitSet.valueOf(value.getBinaryValue());
                default -> {}
            }
        }

        private static char mark(String text) {
            if (text.length() != 1 || "012".indexOf(text.charAt(0)) < 0) {
                throw new BodyFormatException("r: '" + text + "' (expected: 0, 1 or 2)");
            }
            return text.charAt(0);
        }
    }
}

package io.ternmq.node.legacy;

import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.messaging.AppendBatch;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages atomically in one partition. The result is their {@linkplain StoredMessages#baseOffset base offset}.
 * From {@link FeatureLevel#V0_2} on, nodes send {@link AppendBatch} instead.
 *
 * @param messages for each: its timestamp, the lengths of its properties and body, and then those
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AppendMessages(
        String topic,
        int queueId,
        int count,
        byte[] messages,
        @Nullable ProducerSequence sequence) implements ShardRequest<Long> {
    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** The expected size of the properties that a message has beyond its content, such as its id. */
    private static final int PROPERTIES_BYTES_EXPECTED = 48;

    /** @throws MalformedMessageException if a message does not fit into a record */
    public static void call(ShardHandle shard, Caller caller, ProducedBatch request, Callback<Appended> callback) {
        var append = new AppendMessages(
                request.topic(), request.queueId(), request.count(), encode(request), request.sequence());
        BatchLink link = request.link();
        Callback<Long> unstamped = callback.after(offset -> callback.onSuccess(new Appended(offset, Appended.NO_TIME)));
        if (link == null) {
            var unused = shard.call(caller, append, unstamped);
        } else {
            new AppendLinkedMessages(append, link).call(shard, caller, unstamped);
        }
    }

    private static byte[] encode(ProduceRequest request) {
        var out = new ExpandableArrayBuffer(Math.toIntExact(
                request.contentBytes() + (long) request.count() * (HEADER_BYTES + PROPERTIES_BYTES_EXPECTED)));
        MessageFields fields = new MessageFields();
        int at = 0;
        for (int i = 0; i < request.count(); i++) {
            request.next(fields.clear());
            DirectBuffer properties = fields.propertiesBytes();
            out.putLong(at, fields.bornTimestamp(), ByteOrder.BIG_ENDIAN);
            out.putInt(at + Long.BYTES, properties.capacity(), ByteOrder.BIG_ENDIAN);
            out.putInt(at + Long.BYTES + Integer.BYTES, fields.bodyLength(), ByteOrder.BIG_ENDIAN);
            at += HEADER_BYTES;
            out.putBytes(at, properties, 0, properties.capacity());
            at += properties.capacity();
            out.putBytes(at, fields.body(), fields.bodyIndex(), fields.bodyLength());
            at += fields.bodyLength();
        }
        return Arrays.copyOf(out.byteArray(), at);
    }

    @Override
    public boolean isIdempotent() {
        return sequence != null;
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Long> callback) {
        execute(shard, client, null, callback);
    }

    void execute(LocalShard shard, Client client, @Nullable BatchLink link, Callback<Long> callback) {
        AppendBatch.store(
                shard, client, new Cursor(link), callback.after(appended -> callback.onSuccess(appended.baseOffset())));
    }

    private final class Cursor implements ProduceRequest {

        private final ByteBuffer in = ByteBuffer.wrap(messages);
        private final UnsafeBuffer view = new UnsafeBuffer(messages);
        private final @Nullable BatchLink link;

        Cursor(@Nullable BatchLink link) {
            this.link = link;
        }

        @Override
        public @Nullable BatchLink link() {
            return link;
        }

        @Override
        public String topic() {
            return topic;
        }

        @Override
        public int queueId() {
            return queueId;
        }

        @Override
        public boolean isAppend() {
            return true;
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public long contentBytes() {
            return messages.length;
        }

        @Override
        public void next(MessageFields fields) {
            fields.bornTimestamp(in.getLong());
            int propertiesLength = in.getInt();
            int bodyLength = in.getInt();
            int at = in.position();
            in.position(at + propertiesLength + bodyLength);
            fields.properties(view, at, propertiesLength).body(view, at + propertiesLength, bodyLength);
        }

        @Override
        public @Nullable ProducerSequence sequence() {
            return sequence;
        }
    }
}

package io.ternmq.remoting.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.message.BodyDecompression;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordEncoder;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.MessageRecordPlaceholders;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a remoting client can decode. RocketMQ's Java client drops the rest of a response at the first record that it
 * cannot decode, and still commits past it, so such a record is sent in an equivalent form:
 *
 * <ul>
 *   <li>An empty body is sent compressed. Otherwise it becomes null, at which push consumers up to 5.3 throw.
 *   <li>A body in a format that the client lacks is compressed anew with zlib. If that is impossible, the stored bytes
 *       are sent as an uncompressed body.
 *   <li>A topic name that is too long for the client is replaced by the original topic of a retry, or else truncated.
 *   <li>A wide record is {@linkplain WideRecords#narrow(MessageRecord) narrowed}, which may omit properties.
 * </ul>
 */
public record RecordDialect(int language, int version, boolean readsWide) {
    private static final int COMPRESSION_FLAGS = SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK;

    public RecordDialect(int language, int version) {
        this(language, version, false);
    }

    public static RecordDialect of(RemotingFrame request) {
        return new RecordDialect(request.language(), request.version(), request.get(WideRecords.FIELD) != null);
    }

    /** Like {@link #convert}, for TernMQ's clients, which decode every body and topic. */
    public @Nullable UnsafeBuffer narrow(MessageRecord record) {
        return record.isWide() && !readsWide ? WideRecords.narrow(record) : null;
    }

    /** Returns an equivalent record that the client can decode, or null if it can decode the given one. */
    public @Nullable UnsafeBuffer convert(MessageRecord record) {
        if (record.isWide()) {
            UnsafeBuffer narrow = narrow(record);
            return narrow == null
                    ? null
                    : Objects.requireNonNullElse(
                            convert(new MessageRecord().wrap(narrow, 0, narrow.capacity())), narrow);
        }
        boolean readsBody = readsBody(record);
        boolean readsTopic = record.magic() == MessageRecordLayout.MAGIC_V1 || isJavaSince(RemotingVersion.V5_1_0);
        if (readsBody && readsTopic) {
            return null;
        }
        MessageFields fields = new MessageFields()
                .copyOf(record)
                .topic(readsTopic ? record.topic().getBytes(UTF_8) : shortTopic(record))
                .queueId(record.queueId())
                .reconsumeTimes(record.reconsumeTimes())
                .preparedTransactionOffset(record.preparedTransactionOffset())
                .properties(record.buffer(), record.propertiesIndex(), record.propertiesLength());
        if (!readsBody) {
            recompress(record, fields);
        }

        var encoder = new MessageRecordEncoder();
        var converted = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, converted, 0);
        MessageRecordPlaceholders.fill(converted, 0, record.queueOffset(), record.position(), record.storeTimestamp());
        return converted;
    }

    private boolean isJavaSince(int firstVersion) {
        return language == LanguageCode.JAVA && version >= firstVersion;
    }

    private boolean readsBody(MessageRecord record) {
        if (record.bodyLength() == 0) {
            return language != LanguageCode.JAVA;
        }
        if ((record.sysFlag() & SysFlag.COMPRESSED) == 0) {
            return true;
        }
        return switch (record.sysFlag() & SysFlag.COMPRESSION_MASK) {
            case 0, SysFlag.COMPRESSION_ZLIB -> !BodyDecompression.isGzip(record);
            case SysFlag.COMPRESSION_LZ4, SysFlag.COMPRESSION_ZSTD -> isJavaSince(RemotingVersion.V4_9_4);
            default -> false;
        };
    }

    private static void recompress(MessageRecord record, MessageFields fields) {
        byte[] stored = record.body();
        byte[] plain = BodyDecompression.decompress(record.sysFlag(), stored, MessageRecordLayout.BODY_BYTES_MAX);
        int sysFlag = record.sysFlag() & ~COMPRESSION_FLAGS;
        byte[] body = plain;
        @SuppressWarnings("ReferenceEquality") // the same instance is meant
        boolean isUnreadable = plain == stored && stored.length > 0;
        if (!isUnreadable) {
            byte[] deflated = deflate(plain);
            if (deflated.length <= MessageRecordLayout.BODY_BYTES_MAX) {
                body = deflated;
                sysFlag |= SysFlag.COMPRESSED;
            }
        }
        fields.sysFlag(sysFlag).body(new UnsafeBuffer(body), 0, body.length);
    }

    private static byte[] deflate(byte[] body) {
        var bytes = new ByteArrayOutputStream();
        var deflater = new Deflater(Deflater.BEST_SPEED);
        try (var out = new DeflaterOutputStream(bytes, deflater)) {
            out.write(body);
        } catch (IOException e) {
            throw new IllegalStateException("bytes in memory", e);
        } finally {
            deflater.end();
        }
        return bytes.toByteArray();
    }

    private static byte[] shortTopic(MessageRecord record) {
        String original = Names.isRetryTopic(record.topic()) ? record.property(PropertyNames.RETRY_TOPIC) : null;
        byte[] name = (original == null ? record.topic() : original).getBytes(UTF_8);
        return Arrays.copyOf(name, Math.min(name.length, MessageRecordLayout.TOPIC_BYTES_MAX_V1));
    }
}

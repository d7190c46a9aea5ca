package io.ternmq.protocol.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * A decoded request or response. The header is a copy, but the body is a slice of the connection's buffer, so the
 * receiver must call {@link #release} exactly once. The header stays readable afterwards, from any thread.
 *
 * <p>Numbers and booleans are parsed in place without allocating. A missing or invalid field causes a
 * {@link BadFieldException}.
 */
public final class RemotingFrame {
    public static final int FLAG_RESPONSE = 1;
    public static final int FLAG_ONEWAY = 1 << 1;

    private final FrameHeader header;
    private final HeaderFields fields;
    private final ByteBuf body;
    private final int skippedBytes;
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

    RemotingFrame(FrameHeader header, ByteBuf body, int skippedBytes) {
        this.skippedBytes = skippedBytes;
        this.header = header;
        this.fields = header.fields;
        this.body = body;
    }

    /** Returns the header format, which the response must use too. */
    public HeaderFormat format() {
        return header.format;
    }

    public int code() {
        return header.code;
    }

    /** Returns a {@link LanguageCode}, or an unknown number. */
    public int language() {
        return header.language;
    }

    public int version() {
        return header.version;
    }

    /** Returns the id that correlates a request with its response. */
    public int opaque() {
        return header.opaque;
    }

    public int flag() {
        return header.flag;
    }

    public boolean isResponse() {
        return (header.flag & FLAG_RESPONSE) != 0;
    }

    public boolean isOneway() {
        return (header.flag & FLAG_ONEWAY) != 0;
    }

    /** Returns the human-readable remark, or null. */
    public @Nullable String remark() {
        return header.remark;
    }

    /** Returns the body, which may be empty; valid until {@link #release}. */
    public ByteBuf body() {
        return body;
    }

    /**
     * If the body was too large and was skipped, returns its size; {@link #body} is then empty. Otherwise returns 0.
     */
    public int skippedBytes() {
        return skippedBytes;
    }

    /**
     * Returns the whole frame as it was received; valid until {@link #release}. Empty unless the decoder {@linkplain
     * RemotingFrameDecoder#keepingBytes keeps} it.
     */
    public ByteBuf bytes() {
        return bytes;
    }

    void keep(ByteBuf received) {
        bytes = received;
    }

    /**
     * Returns a copy of this frame with a new value for one field. The copy shares this frame's body, so do not release
     * the copy.
     *
     * @throws BadFieldException if the field is missing
     */
    public RemotingFrame with(String name, String value) {
        return new RemotingFrame(header.with(fields.with(required(name), value)), body, skippedBytes);
    }

    public void release() {
        body.release();
        bytes.release();
    }

    /** Returns the number of ext fields, for {@link #fieldName} and {@link #fieldValue}. */
    public int fieldCount() {
        return fields.count();
    }

    public String fieldName(int field) {
        return fields.name(field);
    }

    public String fieldValue(int field) {
        return fields.value(field);
    }

    /** Returns the field's value, or null if it is missing. */
    public @Nullable String get(String name) {
        int field = fields.find(name);
        return field < 0 ? null : fields.value(field);
    }

    public String getRequired(String name) {
        return fields.value(required(name));
    }

    /** @throws BadFieldException if it is missing or not an int */
    public int getInt(String name) {
        return intValue(name, required(name));
    }

    /** @throws BadFieldException if it is present but not an int */
    public int getInt(String name, int absent) {
        int field = fields.find(name);
        return field < 0 ? absent : intValue(name, field);
    }

    /** @throws BadFieldException if it is missing or not a long */
    public long getLong(String name) {
        return longValue(name, required(name));
    }

    /** @throws BadFieldException if it is present but not a long */
    public long getLong(String name, long absent) {
        int field = fields.find(name);
        return field < 0 ? absent : longValue(name, field);
    }

    /** Returns whether the field equals {@code true} ignoring case, or {@code absent} if it is missing. */
    public boolean getBoolean(String name, boolean absent) {
        int field = fields.find(name);
        return field < 0 ? absent : booleanValue(field);
    }

    HeaderFields fields() {
        return fields;
    }

    int intValue(String name, int field) {
        long value = longValue(name, field);
        if (value != (int) value) {
            throw new BadFieldException(name, fields.value(field), "a number of 32 bits");
        }
        return (int) value;
    }

    long longValue(String name, int field) {
        int begin = fields.valueBegin(field);
        int end = fields.valueEnd(field);
        if (!AsciiNumber.isLong(fields.text(), begin, end)) {
            throw new BadFieldException(name, fields.value(field), "a number of 64 bits");
        }
        return AsciiNumber.parse(fields.text(), begin, end);
    }

    boolean booleanValue(int field) {
        int begin = fields.valueBegin(field);
        byte[] text = fields.text();
        return fields.valueEnd(field) - begin == 4
                && (text[begin] | 0x20) == 't'
                && (text[begin + 1] | 0x20) == 'r'
                && (text[begin + 2] | 0x20) == 'u'
                && (text[begin + 3] | 0x20) == 'e';
    }

    private int required(String name) {
        int field = fields.find(name);
        if (field < 0) {
            throw new BadFieldException(name, null, "a value");
        }
        return field;
    }

    @Override
    public String toString() {
        return "RemotingFrame[code=" + code() + ", opaque=" + opaque() + ", flag=" + flag() + ", format=" + format()
                + ", fields=" + fieldCount() + ", body=" + body.readableBytes() + " bytes]";
    }
}

package io.ternmq.protocol.message;

import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a message record, except those that the log assigns. Reusable: call {@link #clear} before each
 * message. It references the given buffers without copying. Not thread-safe.
 */
public final class MessageFields {
    private static final UnsafeBuffer REGION =
            new UnsafeBuffer(MessageProperties.format(Map.of(PropertyNames.MSG_REGION, PropertyNames.DEFAULT_REGION)));

    private static final UnsafeBuffer NO_REGION = new UnsafeBuffer(0, 0);
    private static final byte[] NO_BYTES = {};

    private final UnsafeBuffer topicBytes = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer propertiesBytes = new UnsafeBuffer(0, 0);
    private DirectBuffer body = new UnsafeBuffer(0, 0);
    private int bodyIndex;
    private int bodyLength;
    private byte[] bodyEnd = NO_BYTES;
    private int queueId;
    private int flag;
    private int sysFlag;
    private long bornTimestamp;
    private @Nullable HostAddress bornHost;
    private @Nullable HostAddress storeHost;
    private int reconsumeTimes;
    private long preparedTransactionOffset;
    private boolean region;
    private boolean isBatch;
    private boolean allowsWide;
    private boolean allowsLargeBody;

    public MessageFields clear() {
        topicBytes.wrap(0, 0);
        propertiesBytes.wrap(0, 0);
        body = propertiesBytes;
        bodyIndex = 0;
        bodyLength = 0;
        bodyEnd = NO_BYTES;
        queueId = 0;
        flag = 0;
        sysFlag = 0;
        bornTimestamp = 0;
        bornHost = null;
        storeHost = null;
        reconsumeTimes = 0;
        preparedTransactionOffset = 0;
        region = false;
        isBatch = false;
        allowsWide = false;
        allowsLargeBody = false;
        return this;
    }

    /** Sets the topic: 1 to {@link MessageRecordLayout#TOPIC_BYTES_MAX} bytes of UTF-8. */
    public MessageFields topic(byte[] utf8) {
        topicBytes.wrap(utf8);
        return this;
    }

    /** Makes the record a {@link io.ternmq.protocol.batch.StoredBatch}, whose body is the batch and then its end. */
    public MessageFields batch(DirectBuffer batch, byte[] end) {
        isBatch = true;
        bodyEnd = end;
        return body(batch, 0, batch.capacity() + end.length);
    }

    /** Returns the last bytes of the body, which {@link #body} lacks. Only a batch has any. */
    byte[] bodyEnd() {
        return bodyEnd;
    }

    boolean isBatch() {
        return isBatch;
    }

    /** Sets whether large properties make the record {@linkplain WideRecords wide}. */
    public MessageFields allowWide(boolean allowsWide) {
        this.allowsWide = allowsWide;
        return this;
    }

    /** Lets the body have up to {@link MessageRecordLayout#LARGE_BODY_BYTES_MAX} bytes. */
    public MessageFields allowLargeBody() {
        allowsLargeBody = true;
        return this;
    }

    int bodyBytesMax() {
        return allowsLargeBody ? MessageRecordLayout.LARGE_BODY_BYTES_MAX : MessageRecordLayout.BODY_BYTES_MAX;
    }

    boolean isWide() {
        return allowsWide && !isBatch && propertiesBytes.capacity() > WideRecords.THRESHOLD_BYTES;
    }

    public MessageFields queueId(int queueId) {
        this.queueId = queueId;
        return this;
    }

    public MessageFields flag(int flag) {
        this.flag = flag;
        return this;
    }

    /** Sets the system flags. The encoder derives the two IPv6 bits from the hosts. */
    public MessageFields sysFlag(int sysFlag) {
        this.sysFlag = sysFlag;
        return this;
    }

    /** Sets the producer's timestamp, in epoch milliseconds. */
    public MessageFields bornTimestamp(long bornTimestamp) {
        this.bornTimestamp = bornTimestamp;
        return this;
    }

    public MessageFields bornHost(HostAddress bornHost) {
        this.bornHost = bornHost;
        return this;
    }

    /** Sets the broker's advertised address. */
    public MessageFields storeHost(HostAddress storeHost) {
        this.storeHost = storeHost;
        return this;
    }

    public MessageFields reconsumeTimes(int reconsumeTimes) {
        this.reconsumeTimes = reconsumeTimes;
        return this;
    }

    /** Sets the position of the half message; 0 if there is none. */
    public MessageFields preparedTransactionOffset(long preparedTransactionOffset) {
        this.preparedTransactionOffset = preparedTransactionOffset;
        return this;
    }

    /** Sets the body as sent (possibly compressed), at most {@link MessageRecordLayout#BODY_BYTES_MAX} bytes. */
    public MessageFields body(DirectBuffer buffer, int index, int length) {
        body = buffer;
        bodyIndex = index;
        bodyLength = length;
        return this;
    }

    /**
     * Sets the properties, encoded as in {@link MessageProperties}; at most
     * {@link MessageRecordLayout#PROPERTIES_BYTES_MAX} bytes without {@link #allowWide}.
     */
    public MessageFields properties(byte[] bytes) {
        propertiesBytes.wrap(bytes);
        return this;
    }

    public MessageFields properties(DirectBuffer buffer, int index, int length) {
        propertiesBytes.wrap(buffer, index, length);
        return this;
    }

    /**
     * Sets whether to prepend the region property, provided that the properties stay within their size limit.
     * RocketMQ's brokers add this property, and RocketMQ's consumers trace only messages that have it.
     */
    public MessageFields region(boolean region) {
        this.region = region;
        return this;
    }

    /**
     * Clears all fields, then copies the flag, the system flags, the born timestamp, both hosts and the body from the
     * given record. The topic, queue, retry count, properties and prepared-transaction offset are not copied. Only the
     * copy of a wide record may be wide, so a copy needs no higher feature level than its source.
     */
    public MessageFields copyOf(MessageRecord source) {
        return clear().allowWide(source.isWide())
                .allowLargeBody()
                .flag(source.flag())
                .sysFlag(source.sysFlag())
                .bornTimestamp(source.bornTimestamp())
                .bornHost(source.bornHost())
                .storeHost(source.storeHost())
                .body(source.buffer(), source.bodyIndex(), source.bodyLength());
    }

    public byte[] copyOfBody() {
        byte[] copy = new byte[bodyLength];
        body.getBytes(bodyIndex, copy);
        return copy;
    }

    public int sysFlag() {
        return sysFlag;
    }

    DirectBuffer topicBytes() {
        return topicBytes;
    }

    /** Returns a buffer that holds exactly the encoded properties. */
    public DirectBuffer propertiesBytes() {
        return propertiesBytes;
    }

    DirectBuffer regionBytes() {
        boolean fits = REGION.capacity() + propertiesBytes.capacity() <= MessageRecordLayout.PROPERTIES_BYTES_MAX;
        return region && fits && !isBatch ? REGION : NO_REGION;
    }

    public DirectBuffer body() {
        return body;
    }

    public int bodyIndex() {
        return bodyIndex;
    }

    public int bodyLength() {
        return bodyLength;
    }

    int queueId() {
        return queueId;
    }

    int flag() {
        return flag;
    }

    int effectiveSysFlag() {
        int withoutHosts = sysFlag & ~(SysFlag.BORN_HOST_IPV6 | SysFlag.STORE_HOST_IPV6);
        return withoutHosts
                | (requiredBornHost().isIpv6() ? SysFlag.BORN_HOST_IPV6 : 0)
                | (requiredStoreHost().isIpv6() ? SysFlag.STORE_HOST_IPV6 : 0);
    }

    public long bornTimestamp() {
        return bornTimestamp;
    }

    HostAddress requiredBornHost() {
        return required("bornHost", bornHost);
    }

    HostAddress requiredStoreHost() {
        return required("storeHost", storeHost);
    }

    public int reconsumeTimes() {
        return reconsumeTimes;
    }

    long preparedTransactionOffset() {
        return preparedTransactionOffset;
    }

    private static HostAddress required(String name, @Nullable HostAddress host) {
        if (host == null) {
            throw new IllegalStateException(name + ": null (expected: an address)");
        }
        return host;
    }
}

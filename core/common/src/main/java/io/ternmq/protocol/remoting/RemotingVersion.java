package io.ternmq.protocol.remoting;

/** RocketMQ's version numbers, as sent in headers. */
public final class RemotingVersion {
    /** The version that TernMQ reports, so that 5.x clients use all supported features. */
    public static final int V5_5_0 = 513;

    /** The last version whose Java client cannot be sent {@link ResponseCode#GO_AWAY}. */
    public static final int V5_3_1 = 475;

    /** The first version whose Java client reads topic names of more than 127 bytes. */
    public static final int V5_1_0 = 433;

    /** The first version whose Java client reads LZ4 and Zstandard. */
    public static final int V4_9_4 = 401;

    private RemotingVersion() {}
}

package io.ternmq.protocol.send;

/**
 * The result of an {@link SendTarget.Append}.
 *
 * @param baseOffset see {@link StoredMessages#baseOffset}
 * @param appendTimeMs the timestamp that has replaced the producer's, or {@link #NO_TIME}
 */
public record Appended(long baseOffset, long appendTimeMs) {
    public static final long NO_TIME = -1;
}

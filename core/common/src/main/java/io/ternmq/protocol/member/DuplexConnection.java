package io.ternmq.protocol.member;

import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerTrial;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection over which the server can send requests to the client. Non-blocking and callable from any thread. Each
 * callback runs once, on any thread, and receives null if the client timed out or disconnected.
 */
public interface DuplexConnection extends Connection {
    /** Returns whether the connection accepts more writes. If not, no transaction check is sent. */
    boolean isWritable();

    /**
     * Sends a transaction check to a producer. If this throws, nothing was sent and the callback does not run.
     *
     * @param position the log position that identifies the half message
     * @param message the half message's record, as its producer sent it
     * @param onWritten runs once, when the check has been written or dropped
     */
    void sendCheck(long position, long offset, byte[] message, Runnable onWritten);

    /**
     * Requests a consumer's runtime status.
     *
     * @param withThreads whether to include a thread dump, which is slower
     */
    void describe(String group, Member member, boolean withThreads, Consumer<@Nullable ConsumerReport> callback);

    /**
     * Makes a consumer consume a message directly, outside normal delivery.
     *
     * @param record the encoded message; must not be modified afterwards
     */
    void consume(String group, Member member, byte[] record, Consumer<@Nullable ConsumerTrial> callback);

    /**
     * Notifies a consumer that tracks its own position that its group's offsets were reset. One-way.
     *
     * @param offsets the new offsets, by partition
     */
    default void resetOffsets(String group, Member member, String topic, Map<Integer, Long> offsets) {}
}

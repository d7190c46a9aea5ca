package io.ternmq.broker.receive;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.filter.RecordFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the retries and dead letters of topics that a caller may not receive out of a read by offset. They are skipped,
 * except in the group's own retry topic: there the read stops, because the next commit would lose them for the group.
 * Used by one thread at a time.
 */
final class ReadRestriction {
    private static final long NONE = -1;

    private final Predicate<MessageRecord> permitted;
    private final OffsetReadRequest request;
    private final boolean stops;
    private final MessageRecord record = new MessageRecord();
    private long stoppedAt = NONE;

    ReadRestriction(Predicate<MessageRecord> permitted, OffsetReadRequest request) {
        this.permitted = permitted;
        this.request = request;
        this.stops = request.topic().equals(Names.retryTopic(request.group()));
    }

    RecordFilter filter(@Nullable RecordFilter wanted) {
        return (buffer, index, length) -> (stops || permitted.test(record.wrap(buffer, index, length)))
                && (wanted == null || wanted.matches(buffer, index, length));
    }

    RecordSink sink(RecordSink next) {
        stoppedAt = NONE;
        return (buffer, index, length, offset) -> {
            if (stops && !permitted.test(record.wrap(buffer, index, length))) {
                stoppedAt = offset;
                return false;
            }
            return next.accept(buffer, index, length, offset);
        };
    }

    /** Throws if the last read has stopped at a retry. */
    void requireNotStopped(Principal caller) {
        if (stoppedAt != NONE) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "the user '" + caller.name() + "' may not receive the message at offset " + stoppedAt + " of '"
                            + request.topic() + "' (expected: the right to receive from its original topic)");
        }
    }
}

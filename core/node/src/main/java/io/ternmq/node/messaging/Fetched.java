package io.ternmq.node.messaging;

import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.TransactionMarker;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Fetch}: one part for each of its positions, in the same order. */
public record Fetched(List<Part> parts) {

    static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0);
    /**
     * The result for one partition.
     *
     * @param result has the offset at which to continue. Its offset range begins at the log start offset, and is
     *     {@link Messaging#NONE} after an error
     * @param records for {@link io.ternmq.protocol.message.BatchedRecords}; in the caller's response memory, and the caller may overwrite them
     * @param markers the transaction markers among the records, in ascending order
     * @param error why the partition cannot be read; null if it can
     * @param detail describes the error
     */
    public record Part(
            OffsetReadResult result,
            ByteBuffer records,
            List<TransactionMarker> markers,
            @Nullable ErrorCode error,
            String detail) {
        static Part empty(OffsetReadResult result) {
            return new Part(result, NO_RECORDS, List.of(), null, "");
        }

        /** Returns the size of the records and markers. */
        public int sizeBytes() {
            return records.remaining() + markers.size() * TransactionMarker.BYTES;
        }

        static Part unread(Fetch.Position position) {
            return withoutRange(position, null, "");
        }

        static Part failed(Fetch.Position position, RejectedException failure) {
            // a read changes nothing, so its outcome is never in doubt
            ErrorCode code = failure.errorCode() == ErrorCode.OUTCOME_UNKNOWN ? ErrorCode.FAILED : failure.errorCode();
            return withoutRange(position, code, failure.detail());
        }

        private static Part withoutRange(Fetch.Position position, @Nullable ErrorCode error, String detail) {
            var result = new OffsetReadResult(
                    OffsetReadResult.Kind.NOTHING, position.offset(), Messaging.NONE, Messaging.NONE);
            return new Part(result, NO_RECORDS, List.of(), error, detail);
        }
    }
}

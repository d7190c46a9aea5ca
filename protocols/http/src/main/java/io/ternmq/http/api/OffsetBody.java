package io.ternmq.http.api;

import io.ternmq.admin.NumberedOffset;
import io.ternmq.http.call.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An offset in a partition, as one of a plan's bounds. */
public record OffsetBody(
        @Nullable Integer partitionNumber, @Nullable Long offset) {
    static List<NumberedOffset> offsets(List<OffsetBody> all) {
        return all.stream()
                .map(each -> new NumberedOffset(
                        Problem.require("partitionNumber", each.partitionNumber, "a partition's number"),
                        Problem.require("offset", each.offset, "an offset")))
                .toList();
    }
}

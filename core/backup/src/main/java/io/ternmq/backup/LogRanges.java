package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.Extent;
import io.ternmq.log.index.PositionRanges;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/** Converts between a set of log positions and the lists that describe one. */
final class LogRanges {
    private LogRanges() {}

    static List<Extent> extents(PositionRanges ranges) {
        return IntStream.range(0, ranges.count())
                .mapToObj(range -> new Extent(ranges.begin(range), ranges.end(range)))
                .toList();
    }

    /** @param pieces ascending, without overlaps */
    static PositionRanges of(Collection<BackupPiece> pieces) {
        return ofExtents(pieces.stream()
                .map(piece -> new Extent(piece.position(), piece.end()))
                .toList());
    }

    /** @param extents ascending, without overlaps; null for none */
    static PositionRanges ofExtents(@Nullable List<Extent> extents) {
        var bounds = new LongArrayList();
        for (Extent extent : extents == null ? List.<Extent>of() : extents) {
            if (!bounds.isEmpty() && bounds.getLong(bounds.size() - 1) == extent.begin()) {
                bounds.setLong(bounds.size() - 1, extent.end());
            } else if (extent.end() > extent.begin()) {
                bounds.addLong(extent.begin());
                bounds.addLong(extent.end());
            }
        }
        return PositionRanges.ofBounds(bounds.toLongArray());
    }
}

package io.ternmq;

import java.util.Map;

/**
 * A reset of a group's offsets in a topic, either planned or done. Both maps are by the partition's
 * {@linkplain Admin#partitionNumbers number}, and can be passed to {@link Admin#reset(String, String, Map)}.
 *
 * @param offsets the new offsets
 * @param undo the offsets that undo the reset: the previous ones, or a partition's first if the group had none
 * @param effect how many messages are repeated and skipped
 */
public record OffsetChange(Map<Integer, Long> offsets, Map<Integer, Long> undo, ResetEffect effect) {
    /** Creates the change with copies of the maps. */
    public OffsetChange {
        offsets = Map.copyOf(offsets);
        undo = Map.copyOf(undo);
    }
}

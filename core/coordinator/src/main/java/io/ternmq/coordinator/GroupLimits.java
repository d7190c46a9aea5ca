package io.ternmq.coordinator;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.naming.Names;
import org.jspecify.annotations.Nullable;

/** The limits of a coordinated group. The memory budget limits the number of groups. */
final class GroupLimits {
    /**
     * Includes the clients that have been given a member id, and have yet to join with it. It has a ceiling because each
     * join looks at all members, on the shard thread.
     */
    static final int MEMBERS_MAX = LimitKind.followHeap(128 << 10, 1_000, 8_000);

    /** The limit of the subscriptions of all members together, and also of their assignments. */
    static final int METADATA_BYTES_MAX = LimitKind.followHeap(128, 1 << 20, 3 << 20);

    /** The limit of all stored rows of a group. A rebalance writes them in one command, which holds 10 MiB. */
    static final int STORED_BYTES_MAX = 2 * METADATA_BYTES_MAX + (2 << 20);

    static final int PROTOCOLS_MAX = 16;
    static final int ID_CHARS_MAX = 255;
    static final int OFFSET_METADATA_CHARS_MAX = 4_096;
    static final int SESSION_TIMEOUT_MS_MIN = 1_000;
    static final int SESSION_TIMEOUT_MS_MAX = 30 * 60_000;

    private GroupLimits() {}

    static void requireGroupName(String group) {
        try {
            Names.checkGroup(group);
        } catch (IllegalArgumentException invalid) {
            throw new GroupException(GroupError.INVALID_GROUP_ID, String.valueOf(invalid.getMessage()));
        }
    }

    static void requireId(String kind, @Nullable String id) {
        if (id != null && id.length() > ID_CHARS_MAX) {
            throw new GroupException(
                    GroupError.INVALID_REQUEST,
                    kind + ": " + id.length() + " characters (expected: at most " + ID_CHARS_MAX + ")");
        }
    }

    static void requireAtMost(String what, long count, int countMax) {
        if (count > countMax) {
            throw new GroupException(
                    GroupError.GROUP_MAX_SIZE_REACHED, what + ": " + count + " (expected: at most " + countMax + ")");
        }
    }
}

package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import java.util.List;

/** The rule of every plan: a count that lacks a shard understates the loss, so nobody may act on it. */
public final class Plans {
    private Plans() {}

    /** Call after the last read of a plan. Throws if any read has left out a shard. */
    public static void requireComplete(AdminAreas admin) {
        if (admin instanceof ServerAdmin server) {
            requireNoneMissing(server.missingShards());
        }
    }

    public static void requireNoneMissing(List<String> missingShards) {
        if (!missingShards.isEmpty()) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.SHARD_UNREACHABLE,
                    "shards: no count from " + String.join(", ", missingShards)
                            + " (expected: one from every shard); try again when each has a reachable leader");
        }
    }
}

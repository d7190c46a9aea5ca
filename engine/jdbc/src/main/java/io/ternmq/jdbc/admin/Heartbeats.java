package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Waits for other processes to notice a change. */
record Heartbeats(AdminContext context) {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** Outlasts the lease of a process that has died. */
    private static final int CHECKS_MAX = 250;

    /**
     * Waits until every other process has loaded the settings, or is gone. A process loads them just after it has written
     * a heartbeat, so its second heartbeat from now proves that.
     *
     * @param change what the error calls the change
     * @param group limits the wait to the processes with a member of this group; null for all
     */
    void awaitOtherProcesses(String change, @Nullable String group) {
        Map<String, Long> last = read(group);
        Set<String> awaited = new HashSet<>(last.keySet());
        Set<String> seenOnce = new HashSet<>();
        for (int round = 0; !awaited.isEmpty(); round++) {
            if (round == CHECKS_MAX) {
                throw new AdminException(
                        AdminException.Kind.UNAVAILABLE,
                        AdminException.PARTLY_DONE,
                        change + " is stored, but " + awaited.size()
                                + " processes have not confirmed it; repeat the request to make sure");
            }
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            Map<String, Long> before = last;
            Map<String, Long> now = read(group);
            awaited.removeIf(id -> !now.containsKey(id) || (!now.get(id).equals(before.get(id)) && !seenOnce.add(id)));
            last = now;
        }
    }

    private Map<String, Long> read(@Nullable String group) {
        return context.sql().call(connection -> context.parts().consumers().otherHeartbeats(connection, group));
    }
}

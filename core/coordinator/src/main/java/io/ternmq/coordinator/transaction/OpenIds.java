package io.ternmq.coordinator.transaction;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.FairShare;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The transactional ids that have an open transaction, counted by their owners. Thread-safe. */
final class OpenIds {
    private final int countMax;
    private final Map<String, String> ownerById = new HashMap<>();
    private final Map<String, Integer> countByOwner = new HashMap<>();

    OpenIds(int countMax) {
        this.countMax = countMax;
    }

    /** @throws TransactionRejection unless the owner may open another transaction, and leave room for the others */
    synchronized void requireRoom(String owner) {
        int owned = countByOwner.getOrDefault(owner, 0);
        int free = countMax - ownerById.size();
        if (free <= 0 || FairShare.isExceeded(owned, free)) {
            throw new TransactionRejection(
                    TransactionError.COORDINATOR_NOT_AVAILABLE,
                    "open transactions: " + ownerById.size() + ", " + owned + " of them by '" + owner
                            + "' (expected: at most " + countMax + ", with room for other owners)",
                    LimitKind.KAFKA_OPEN_TRANSACTIONS);
        }
    }

    synchronized void add(String id, String owner) {
        if (ownerById.putIfAbsent(id, owner) == null) {
            countByOwner.merge(owner, 1, Integer::sum);
        }
    }

    synchronized void remove(String id) {
        String owner = ownerById.remove(id);
        if (owner != null) {
            countByOwner.computeIfPresent(owner, (same, count) -> count > 1 ? count - 1 : null);
        }
    }

    synchronized int count() {
        return ownerById.size();
    }

    synchronized List<String> all() {
        return List.copyOf(ownerById.keySet());
    }
}

package io.ternmq.coordinator.transaction;

import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.send.TransactionalId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Limits the transactional ids by their count and their memory, because Flink takes new ones for each checkpoint. The
 * owners with the most ids are the first whose ids expire early, and whose new ids are rejected.
 *
 * @param budgetBytes the size of the node's memory budget
 * @param tableRowsMax the limit of the state table, which the ids share with groups and users
 */
record IdRetention(long retentionMs, long budgetBytes, IntSupplier tableRowsMax) {

    /** The estimated heap size of an id's row, without the id. */
    private static final int ROW_BYTES = 1_100;

    private static final int BYTES_PER_CHAR = 4;
    private static final int PERCENT = 100;
    private static final int BUDGET_PERCENT_MAX = 25;
    private static final int TABLE_ROWS_PER_ID = 4;

    /** A tenth of all ids is the reserve of the small {@link Owners}. */
    private static final int COUNT_PER_RESERVE = 10;

    private static final List<Stage> STAGES = List.of(
            new Stage(80, 10, TimeUnit.HOURS.toMillis(1), Long.MAX_VALUE),
            new Stage(90, 15, TimeUnit.MINUTES.toMillis(5), 1));

    /** Beyond a part of {@link #idsMax} or of the budget, idle ids expire if they have had few enough transactions. */
    private record Stage(int countPercent, int budgetPercent, long idleMs, long transactionsMax) {}

    /** Ids that displace each other. An owner's single-use ids do not displace those that it keeps using. */
    private record Pool(@Nullable String owner, boolean isReused) {
        static Pool of(TransactionalId state) {
            return new Pool(state.owner(), state.number() > 1);
        }
    }

    private int idsMax() {
        return tableRowsMax.getAsInt() / TABLE_ROWS_PER_ID;
    }

    /** Returns how many ids of this one's size any owner may create. The reserve is in addition to that. */
    long countMax(String id) {
        return capacity(id) - reserve(id);
    }

    /** Returns whether the owner may create the id. If so, {@code owners} counts it. */
    boolean admits(Owners owners, Owner owner, String id, long count) {
        return owners.admits(owner, 1, count, countMax(id), reserve(id));
    }

    private long reserve(String id) {
        return capacity(id) / COUNT_PER_RESERVE;
    }

    private long capacity(String id) {
        return Math.min(idsMax(), budgetBytes / PERCENT * BUDGET_PERCENT_MAX / heapBytes(id));
    }

    private static long heapBytes(String id) {
        return ROW_BYTES + (long) BYTES_PER_CHAR * id.getBytes(StandardCharsets.UTF_8).length;
    }

    /** @param ageMs maps a time to its age */
    List<Map.Entry<String, TransactionalId>> expired(Map<String, TransactionalId> ids, LongUnaryOperator ageMs) {
        List<Stage> stages = new ArrayList<>(STAGES);
        stages.add(0, new Stage(0, 0, retentionMs, Long.MAX_VALUE));
        List<Map.Entry<String, TransactionalId>> candidates = inExpiryOrder(ids);
        Map<String, TransactionalId> expired = new LinkedHashMap<>();
        long bytes = ids.keySet().stream().mapToLong(IdRetention::heapBytes).sum();
        for (Stage stage : stages) {
            // Only the excess is examined. If its ids are too young, those of other owners must not go instead.
            long excessBytes = bytes - budgetBytes / PERCENT * stage.budgetPercent;
            int excessCount = ids.size() - expired.size() - idsMax() / PERCENT * stage.countPercent;
            for (int i = 0; i < candidates.size() && (excessBytes > 0 || excessCount > 0); i++) {
                String id = candidates.get(i).getKey();
                TransactionalId state = candidates.get(i).getValue();
                excessBytes -= heapBytes(id);
                excessCount--;
                if (state.number() <= stage.transactionsMax && ageMs.applyAsLong(state.updatedMs()) >= stage.idleMs) {
                    expired.put(id, state);
                    bytes -= heapBytes(id);
                }
            }
            candidates.removeIf(each -> expired.containsKey(each.getKey()));
        }
        return List.copyOf(expired.entrySet());
    }

    /** Orders the ids without an open transaction: first those whose pool has the most newer ones. */
    private static List<Map.Entry<String, TransactionalId>> inExpiryOrder(Map<String, TransactionalId> ids) {
        List<Map.Entry<String, TransactionalId>> idle = new ArrayList<>(ids.entrySet());
        idle.removeIf(each -> each.getValue().open() != null);
        idle.sort(Comparator.comparingLong(each -> each.getValue().updatedMs()));
        Map<Pool, Integer> counts = new HashMap<>();
        Map<String, Integer> ranks = new HashMap<>();
        for (int i = idle.size() - 1; i >= 0; i--) {
            ranks.put(idle.get(i).getKey(), counts.merge(Pool.of(idle.get(i).getValue()), 1, Integer::sum));
        }
        idle.sort(Comparator.comparingInt(each -> -ranks.getOrDefault(each.getKey(), 0)));
        return idle;
    }
}

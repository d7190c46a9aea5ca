package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.OffsetAdmin.FairKeyView;
import io.ternmq.admin.Page;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The metrics of fair groups. A key is never a label, because senders choose the keys and there can be millions. */
public final class FairKeySeries {
    /** Only the fair groups with the largest lag are measured, because a database reads messages for each. */
    private static final int GROUPS_MAX = 20;

    private FairKeySeries() {}

    /** @param lags returns the lag of a group */
    public static void add(
            MetricFamilies metrics, GroupAdmin groups, OffsetAdmin offsets, ToLongFunction<String> lags) {
        Map<String, List<FairKeyView>> byGroup = new TreeMap<>();
        groups.allSettings().stream()
                .filter(group -> group.attributes().containsKey(FairPolicy.HEADER))
                .map(GroupAdmin.Settings::name)
                .sorted(Comparator.comparingLong(lags).reversed())
                .limit(GROUPS_MAX)
                .forEach(group -> AdminException.ifFound(() -> offsets.fairKeys(group, Page.LIMIT_MAX))
                        .ifPresent(keys -> byGroup.put(group, keys)));
        metrics.gauge("ternmq_fair_largest_lag_messages", "Lag of the fair key that lags most");
        byGroup.forEach((group, keys) ->
                metrics.value(keys.isEmpty() ? 0 : keys.get(0).lagMessages(), "consumer_group", group));
        metrics.gauge("ternmq_fair_paused_lag_messages", "Lag of the paused fair keys");
        byGroup.forEach((group, keys) -> metrics.value(
                keys.stream()
                        .filter(FairKeyView::paused)
                        .mapToLong(FairKeyView::lagMessages)
                        .sum(),
                "consumer_group",
                group));
    }
}

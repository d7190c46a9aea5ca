package io.ternmq.admin.common;

import io.ternmq.admin.OffsetAdmin.FairKeyView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds up the lag of a group's fair keys for {@link io.ternmq.admin.OffsetAdmin#fairKeys}. Not thread-safe. */
public final class FairKeyList {
    private final FairPolicy policy;
    private final Map<String, FairKeyView> keys = new HashMap<>();

    public FairKeyList(FairPolicy policy) {
        this.policy = policy;
        policy.keyRules().keySet().forEach(key -> add(key, 0, 0));
    }

    public void add(String key, long lag, int inFlight) {
        KeyRule rule = policy.rule(key);
        keys.merge(
                key,
                new FairKeyView(
                        key, lag, inFlight, rule.weight(), rule.concurrency(), rule.ratePerSecond(), rule.paused()),
                FairKeyView::merge);
    }

    public List<FairKeyView> largest(int countMax) {
        return keys.values().stream()
                .sorted(FairKeyView.LARGEST_LAG_FIRST)
                .limit(countMax)
                .toList();
    }
}

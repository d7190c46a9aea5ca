package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A partial update of one fair key's settings. A null component keeps its value.
 *
 * @param reset whether the key's own settings are removed first
 */
public record KeyChange(
        String key,
        boolean reset,
        @Nullable Integer weight,
        @Nullable Integer concurrency,
        @Nullable Double ratePerSecond,
        @Nullable Boolean paused) {

    /** @throws AdminException if the group does not exist or is not fair, or if a value is out of range */
    public GroupView applyTo(GroupAdmin groups, String group) {
        if (!groups.settings(group).attributes().containsKey(FairPolicy.HEADER)) {
            throw AdminException.invalid(
                    "group: " + group + " (expected: one with fair keys; first set the header that it is fair by)");
        }
        return groups.put(group, new GroupAdmin.Change(null, null, null, null, null, attributes()));
    }

    /** Returns the group attributes to change. An empty value removes one, so a default takes no space. */
    private Map<String, String> attributes() {
        Map<String, String> attributes = new TreeMap<>();
        if (reset) {
            for (FairSetting setting : FairSetting.values()) {
                attributes.put(setting.attribute(key), "");
            }
        }
        if (weight != null) {
            attributes.put(FairSetting.WEIGHT.attribute(key), weight == 1 ? "" : weight.toString());
        }
        if (concurrency != null) {
            attributes.put(FairSetting.CONCURRENCY.attribute(key), concurrency.toString());
        }
        if (ratePerSecond != null) {
            attributes.put(FairSetting.RATE.attribute(key), FairSetting.text(ratePerSecond));
        }
        if (paused != null) {
            attributes.put(FairSetting.PAUSED.attribute(key), paused ? "true" : "");
        }
        return attributes;
    }
}

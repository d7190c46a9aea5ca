package io.ternmq;

import java.util.List;
import java.util.Map;

/**
 * Describes a consumer group.
 *
 * @param name the group name
 * @param settings its settings
 * @param members the names of its connected consumers, sorted
 * @param lags its lag in each topic that it has consumed; ages are whole seconds
 */
public record GroupDescription(String name, GroupSettings settings, List<String> members, Map<String, Lag> lags) {

    /** Creates the description with copies of the collections. */
    public GroupDescription {
        members = List.copyOf(members);
        lags = Map.copyOf(lags);
    }
}

package io.ternmq.client.member;

import io.ternmq.Filter;
import io.ternmq.client.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A broker's list of a group's members.
 *
 * @param clients sorted
 * @param subscriptions the filters by client and topic; empty for RocketMQ
 */
record MemberList(List<String> clients, Map<String, Map<String, Filter>> subscriptions) {

    static MemberList read(JsonObject body) {
        Map<String, Map<String, Filter>> byClient = new HashMap<>();
        for (JsonObject alike : body.objects("subscriptions")) {
            Map<String, Filter> filters = new HashMap<>();
            for (JsonObject each : alike.objects("topics")) {
                Filter.Kind kind = each.text("expressionType", "").equals("SQL92") ? Filter.Kind.SQL : Filter.Kind.TAG;
                filters.put(each.text("topic", ""), new Filter(kind, each.text("subString", "*")));
            }
            alike.texts("clientIds").forEach(client -> byClient.put(client, filters));
        }
        return new MemberList(
                body.texts("consumerIdList").stream().distinct().sorted().toList(), byClient);
    }
}

package io.ternmq.contract.model;

import io.ternmq.Admin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The ledger's topics, with the attributes that the run's rows give them. */
final class Topics extends Part {

    private final Map<String, String> attributes = new HashMap<>();
    private int total = 9;

    Topics(Run run) {
        super(run);
        if (run.has(Row.DEDUPLICATING)) {
            attributes.put("deduplication.window", "1d");
        }
        if (run.has(Row.PRIORITY)) {
            attributes.put("message.type", "PRIORITY");
        }
        if (run.has(Row.COMPACTED)) {
            attributes.putAll(
                    Map.of("cleanup.policy", "compact", "segment.ms", "200", "min.cleanable.dirty.ratio", "0"));
        } else if (run.has(Row.SHORT_RETENTION) && !run.has(Row.STOPPED_GROUP)) {
            attributes.put("retention.time", "1d");
        }
        // A lane opens with its consumer only if the topic exists. Otherwise, the first send may create it.
        boolean isNeeded =
                !attributes.isEmpty() || run.has(Row.LANES) || run.has(Row.KAFKA) || run.has(Row.MQTT_SESSION);
        for (String topic : isNeeded || random.nextInt(3) > 0 ? run.topics : List.<String>of()) {
            if (run.has(Row.PRIORITY)) {
                run.admin().putTopic(topic, 2, attributes);
            } else { // it begins in some of the shards, and a resize extends it to the others
                run.admin().putTopicWithTotal(topic, pick(List.of(1, 1, 2, 4)), attributes);
            }
        }
    }

    void resize() {
        String topic = pick(run.topics);
        if (run.has(Row.PRIORITY) || random.nextInt(3) > 0) {
            run.admin().putTopic(topic, 2 + random.nextInt(6), attributes);
        } else {
            total = Math.max(
                            total,
                            run.admin()
                                    .topic(topic)
                                    .map(found -> found.partitions().size())
                                    .orElse(0))
                    + 2;
            run.admin().putTopicWithTotal(topic, total, attributes);
        }
    }

    /** Deletes the run's topics and groups, so that a shared database does not grow with the number of seeds. */
    void deleteAll() {
        Admin admin = run.admin();
        for (String group : admin.groups()) {
            if (group.contains(target.name)) {
                admin.deadLetters(group).purge();
                admin.deleteGroup(group);
            }
        }
        admin.topics().stream().filter(topic -> topic.contains(target.name)).forEach(admin::deleteTopic);
    }
}

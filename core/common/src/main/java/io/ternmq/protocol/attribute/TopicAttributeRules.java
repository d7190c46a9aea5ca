package io.ternmq.protocol.attribute;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.common.Plans;
import io.ternmq.admin.definition.AttributeRules;
import io.ternmq.admin.definition.Loss;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What {@link TopicSetting}, {@link RetentionAliases} and {@link RetentionPlan} mean for a definitions document. */
public final class TopicAttributeRules implements AttributeRules {

    public static final AttributeRules INSTANCE = new TopicAttributeRules();

    private TopicAttributeRules() {}

    @Override
    public Map<String, String> withoutDerived(Map<String, String> attributes) {
        Map<String, String> own = new TreeMap<>(attributes);
        RetentionAliases.removeDerived(own);
        return own;
    }

    @Override
    public Map<String, String> changed(String topic, Map<String, String> kept, Map<String, String> changes) {
        Map<String, String> all = withoutDerived(kept);
        RetentionAliases.clearChanged(all, changes::containsKey);
        all.putAll(changes);
        all.values().removeIf(String::isEmpty);
        // A value that is invalid stays as it was typed, for the engine's check.
        all.replaceAll((name, value) -> TopicSetting.problem(name, value, TopicSetting.Scope.values()) == null
                ? TopicSetting.stored(name, value)
                : value);
        for (TopicSetting alias : List.of(TopicSetting.RETENTION_MS, TopicSetting.RETENTION_BYTES)) {
            if (alias.isSet(all) && !RetentionAliases.resolve(all, Map.of()).containsKey(alias.key())) {
                throw AdminException.invalid("topic " + topic + ": " + alias.key() + ": " + all.get(alias.key())
                        + " (expected: none beside a different retention.time or retention.size)");
            }
        }
        return all;
    }

    @Override
    public boolean compacts(Map<String, String> attributes) {
        return CleanupPolicy.of(attributes).compacts();
    }

    @Override
    public boolean needsServer(String name, String value) {
        return TopicSetting.problem(name, value, TopicSetting.Scope.values()) == null
                && TopicSetting.problem(name, value, TopicSetting.Scope.ALL_ENGINES) != null;
    }

    @Override
    public @Nullable Loss loss(AdminAreas admin, String topic, Map<String, String> stored, Map<String, String> wanted) {
        CleanupPolicy before = CleanupPolicy.of(stored);
        CleanupPolicy after = CleanupPolicy.of(wanted);
        if ((after.compacts() && !before.compacts()) || (after.deletes() && !before.deletes())) {
            long messages = admin.topics().get(topic).messages();
            Plans.requireComplete(admin);
            return new Loss(messages, "up to all of " + messages + " messages, by the new cleanup policy");
        } else if (limits(stored).equals(limits(RetentionAliases.resolve(wanted, Map.of())))) {
            return null;
        }
        Map<String, String> changes = new TreeMap<>(wanted);
        stored.keySet().forEach(name -> changes.putIfAbsent(name, ""));
        RetentionPlan plan = RetentionPlan.of(admin, topic, changes);
        return plan.from().equals(plan.to()) || plan.deleted() == 0 ? null : new Loss(plan.deleted(), plan.summary());
    }

    private static Map<String, String> limits(Map<String, String> attributes) {
        Map<String, String> limits = new TreeMap<>(attributes);
        limits.keySet().removeIf(name -> !TopicRetention.isAttribute(name));
        return limits;
    }
}

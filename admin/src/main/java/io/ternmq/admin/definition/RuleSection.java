package io.ternmq.admin.definition;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Kind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The alert rules of a {@link DefinitionPlan}. */
final class RuleSection implements DefinitionSection<RuleJson> {
    private static final Map<String, RuleJson> BUILT_IN = byName(AlertRule.defaults());

    private final AdminAreas admin;
    private final Map<String, RuleJson> current;
    private final Set<String> channels;
    private final @Nullable String owner;

    /** @param channels the names of those that exist once the plan is applied */
    RuleSection(AdminAreas admin, List<AlertRule> rules, Set<String> channels, @Nullable String owner) {
        this.owner = owner;
        this.admin = admin;
        this.current = byName(rules);
        this.channels = channels;
    }

    private static Map<String, RuleJson> byName(List<AlertRule> rules) {
        return DefinitionDocument.byName(rules.stream().map(RuleJson::of).toList(), RuleJson::name);
    }

    @Override
    public Kind kind() {
        return Kind.ALERT_RULE;
    }

    @Override
    public Map<String, RuleJson> current() {
        return current;
    }

    @Override
    public Completed<RuleJson> complete(String name, RuleJson given, boolean keeps) {
        RuleJson old = current.getOrDefault(name, given);
        var onlyMetric = new RuleJson(name, old.watch(), null, null, null, null, null, null, null);
        AlertRule rule = given.keeping(keeps ? old : BUILT_IN.getOrDefault(name, onlyMetric))
                .rule(name);
        for (String channel : rule.channels()) {
            if (!channels.contains(channel)) {
                throw AdminException.invalid(
                        "alert rule " + name + ": channel: " + channel + " (expected: one of " + channels + ")");
            }
        }
        if (!RuleJson.of(rule).equals(current.get(name))) {
            rule.requireEffect();
        }
        return Completed.of(RuleJson.of(rule));
    }

    @Override
    public void check(List<RuleJson> entries) {
        List<AlertRule> rules = entries.stream()
                .map(rule -> rule.rule(DefinitionDocument.requireName(rule.name())))
                .toList();
        admin.definitions()
                .check(new DefinitionAdmin.Document(
                        DefinitionAdmin.VERSION, List.of(), List.of(), List.of(), List.of(), rules));
    }

    @Override
    public void put(List<Completed<RuleJson>> entries) {
        entries.stream()
                .map(Completed::stored)
                .forEach(rule -> admin.alerts().putRule(rule.rule(DefinitionDocument.requireName(rule.name()))));
    }

    /** The deletion of a built-in rule only resets it, so it does not end the ownership by itself. */
    @Override
    public long delete(String name, long messagesMax) {
        if (!Objects.equals(BUILT_IN.get(name), current.get(name))) {
            var _ = admin.alerts().deleteRule(name);
        }
        admin.definitions().own(null, List.of(new Claim(Kind.ALERT_RULE, name, owner)));
        return 0;
    }
}

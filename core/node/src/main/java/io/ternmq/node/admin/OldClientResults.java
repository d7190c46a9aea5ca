package io.ternmq.node.admin;

import io.ternmq.admin.AccountView;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.protocol.upgrade.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adapts admin results for a client of an older version, which rejects a whole result over one unknown enum constant. */
final class OldClientResults {
    private OldClientResults() {}

    /** @param level the newest feature level that the client knows */
    static @Nullable Object of(@Nullable Object result, int level) {
        if (knows(level, Feature.HEALTH_RULES)) {
            return result;
        }
        if (result instanceof AccountView user && !knows(level, Feature.STORED_LEVEL)) {
            return new AccountView(
                    user.name(),
                    user.role(),
                    user.enabled(),
                    user.hasPassword(),
                    user.hasSecret(),
                    user.grants().stream().flatMap(OldClientResults::knownPart).toList(),
                    user.createdAt(),
                    user.previousSecretUntil(),
                    user.hasScram());
        }
        if (result instanceof DefinitionAdmin.Document all) {
            return new DefinitionAdmin.Document(
                    all.version(),
                    all.topics(),
                    all.groups(),
                    all.schedules(),
                    all.alertChannels(),
                    all.alertRules().stream()
                            .filter(rule -> !isNewRule(rule, level))
                            .toList());
        }
        return result instanceof List<?> items
                ? items.stream()
                        .filter(item -> !isNewRule(item, level))
                        .map(item -> of(item, level))
                        .toList()
                : result;
    }

    private static boolean knows(int level, Feature feature) {
        return level >= feature.firstLevel().number();
    }

    private static boolean isNewRule(Object item, int level) {
        return item instanceof AlertRule rule
                && (rule.watch() == AlertMetric.HEALTH
                        || (rule.watch() == AlertMetric.TRANSACTION_AGE && !knows(level, Feature.STORED_LEVEL)));
    }

    private static Stream<Grant> knownPart(Grant grant) {
        Set<Right> rights = EnumSet.of(Right.SEND, Right.RECEIVE, Right.MANAGE);
        rights.retainAll(grant.rights());
        return rights.isEmpty() || grant.kind() == Grant.Kind.TRANSACTION
                ? Stream.empty()
                : Stream.of(new Grant(grant.kind(), grant.pattern(), rights));
    }
}

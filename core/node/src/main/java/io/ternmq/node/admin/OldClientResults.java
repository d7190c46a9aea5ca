package io.ternmq.node.admin;

import io.ternmq.admin.AccountView;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adapts admin results for a client of version 0.1, which rejects a whole result over one unknown enum constant. */
final class OldClientResults {
    private OldClientResults() {}

    static @Nullable Object of(@Nullable Object result) {
        if (result instanceof AccountView user) {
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
                    all.alertRules().stream().filter(rule -> !isNewRule(rule)).toList());
        }
        return result instanceof List<?> items
                ? items.stream()
                        .filter(item -> !isNewRule(item))
                        .map(OldClientResults::of)
                        .toList()
                : result;
    }

    private static boolean isNewRule(Object item) {
        return item instanceof AlertRule rule && rule.watch() == AlertMetric.TRANSACTION_AGE;
    }

    private static Stream<Grant> knownPart(Grant grant) {
        Set<Right> rights = EnumSet.of(Right.SEND, Right.RECEIVE, Right.MANAGE);
        rights.retainAll(grant.rights());
        return rights.isEmpty() || grant.kind() == Grant.Kind.TRANSACTION
                ? Stream.empty()
                : Stream.of(new Grant(grant.kind(), grant.pattern(), rights));
    }
}

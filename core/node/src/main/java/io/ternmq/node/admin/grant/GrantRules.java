package io.ternmq.node.admin.grant;

import io.ternmq.admin.AdminOperation;
import io.ternmq.protocol.access.Principal;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations on topics and groups that grants allow to a user without the operation's role. The rules hold for
 * every engine and protocol. An operation without a rule needs its role.
 */
public final class GrantRules {
    private static final Map<String, Rule> RULES = Stream.of(
                    DeadLetterGrants.RULES,
                    DefinitionGrants.RULES,
                    GroupGrants.RULES,
                    MessageGrants.RULES,
                    MonitorGrants.RULES,
                    PendingMessageGrants.RULES,
                    ScheduleGrants.RULES,
                    TopicGrants.RULES)
            .flatMap(rules -> rules.entrySet().stream())
            .collect(Collectors.toUnmodifiableMap(
                    rule -> AdminOperation.named(rule.getKey()).name(), Map.Entry::getValue));

    /** Throws unless the grants allow the call, runs it, and returns what the user may see of its result. */
    interface Rule {
        @Nullable
        Object apply(GrantedCall call);
    }

    private GrantRules() {}

    /** Returns whether the user lacks the operation's role, and its grants decide instead. */
    public static boolean decides(Principal user, AdminOperation operation) {
        return user.isAuthenticated()
                && !user.role().includes(operation.requiredRole())
                && RULES.containsKey(operation.name());
    }

    /** Executes a call for which {@link #decides} is true. */
    public static @Nullable Object apply(GrantedCall call) {
        return Objects.requireNonNull(RULES.get(call.call().operation().name())).apply(call);
    }
}

package io.ternmq.node.admin;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Audited;
import io.ternmq.admin.CallerView;
import io.ternmq.admin.Merges;
import io.ternmq.admin.problem.Limits;
import io.ternmq.broker.account.Authentication;
import io.ternmq.node.admin.grant.GrantRules;
import io.ternmq.node.admin.grant.GrantedCall;
import io.ternmq.node.admin.grant.ProblemAccess;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.UserQuota;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the caller's role or grants and writes the audit log for admin calls. All storage backends use this class. */
public final class AdminGuard {

    /** The interval at which {@link #failedLogins} should be called. */
    public static final long LOGIN_REPORT_MS = 10_000;

    /**
     * The maximum number of audit entries per report of failed logins, so that an attacker who guesses user names
     * cannot fill the disk.
     */
    private static final int LOGIN_ENTRIES_MAX = 20;

    private AdminGuard() {}

    /**
     * Executes a call if the caller's role or {@linkplain GrantRules grants} allow it, and audits the outcome. Throws only {@link AdminException}.
     *
     * @param target acts with the caller's rights
     * @param owner the same target with all rights
     * @param broker names the target in the audit entry; null if the target is every shard
     */
    public static @Nullable Object invoke(
            AdminCaller caller,
            AdminCall requested,
            AdminAreas target,
            AdminAreas owner,
            @Nullable String broker,
            Limits limits,
            Supplier<@Nullable UserQuota> quota,
            Consumer<AuditRequest> audit) {
        AdminCall call = inOwnName(requested, caller);
        String outcome = "failed";
        Object result = null;
        try {
            var granted = new GrantedCall(caller.principal(), call, target, owner, limits, quota);
            if (call.operation().name().equals("accounts.caller")) { // only this node knows how it has logged in
                result = view(caller.principal());
            } else if (GrantRules.decides(caller.principal(), call.operation())) {
                result = GrantRules.apply(granted);
            } else {
                AdminDispatcher.authorize(caller.principal(), call.operation());
                result = ProblemAccess.filter(granted, call.applyTo(target));
            }
            outcome = "done";
            return result;
        } catch (RuntimeException failure) {
            AdminException rejection = AdminThreads.translate(failure);
            outcome = "refused: " + rejection.detail();
            throw rejection;
        } finally {
            Audited audited = call.operation().audited();
            // unauthenticated callers are not audited, so that they cannot fill the disk
            if (audited != null && caller.principal().isAuthenticated()) {
                audit.accept(
                        AuditRequest.of(call, audited, caller, broker, outcome).withResult(audited, result));
            }
        }
    }

    private static AdminCall inOwnName(AdminCall call, AdminCaller caller) {
        if (!call.operation().name().equals("definitions.announce")) {
            return call;
        }
        List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
        arguments.set(0, Principal.nameOf(caller.payer()));
        return new AdminCall(call.operation(), arguments);
    }

    private static CallerView view(Principal caller) {
        caller.requireAuthenticated();
        List<String> users = Merges.concat(
                caller.name().isEmpty() ? List.of() : List.of(caller.name()),
                caller.isOfProvider() ? Principal.groupUsersOf(caller.identity()) : List.of());
        List<String> credentials;
        if (caller.token() != null || caller.isOfProvider()) {
            credentials = List.of();
        } else {
            credentials = caller.secretChanges() == null ? List.of("password", "secret") : List.of("secret");
        }
        return new CallerView(users, caller.role(), credentials, caller.hasSameVersion(Principal.ANONYMOUS));
    }

    /** Returns the audit entries of the logins that failed since the last call, by address and user name. */
    public static List<AuditRequest> failedLogins(Authentication authentication) {
        return authentication.loginThrottle().report().stream()
                .limit(LOGIN_ENTRIES_MAX)
                .map(failure -> new AuditRequest(
                        "login failed",
                        failure.name(),
                        // A password change checks the current password without an address.
                        failure.address().toSocketAddress().getAddress().isAnyLocalAddress()
                                ? failure.name()
                                : AuditRequest.ip(failure.address()),
                        Map.of("count", Integer.toString(failure.count()))))
                .toList();
    }
}

package io.ternmq.server.wiring;

import io.ternmq.Credentials;
import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.Role;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.access.Principal;
import io.ternmq.server.settings.ServerSetting;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores an administrator from {@code access.recovery-file}. A user who configures a node already controls its data,
 * so this needs no login, and no port is opened to anyone else.
 */
public final class AdministratorRecovery {
    private static final long RETRY_MS = 1_000;
    private static final AdminCaller CALLER = new AdminCaller(
            Principal.OWNER, AdminCaller.OWNER.address(), "(" + ServerSetting.ACCESS_RECOVERY_FILE.key() + ")");
    private static final Logger LOG = LoggerFactory.getLogger(AdministratorRecovery.class);

    private AdministratorRecovery() {}

    /** @return completes once the user is stored */
    public static CompletableFuture<AccountView> restore(Credentials user, AdminEntry admin) {
        var change = new AccountChange(Role.ADMIN, true, null, user.secretKey(), null);
        return admin.submit(CALLER, server -> {
            AccountView restored = server.accounts().put(user.accessKey(), change, AccountAdmin.Mode.PUT);
            LOG.warn(
                    "Restored the administrator {}. Remove {}, or the next start sets this secret again",
                    restored.name(),
                    ServerSetting.ACCESS_RECOVERY_FILE.key());
            return restored;
        });
    }

    /**
     * Repeats until the metadata shard has a leader that accepts the change.
     *
     * @param before the previous failure, which is not logged again
     */
    static void restoreSoon(Credentials user, AdminEntry admin, CallerLoop loop, String before) {
        loop.later(RETRY_MS, () -> {
            var _ = restore(user, admin).whenComplete((restored, failure) -> {
                if (failure != null) {
                    String reason = String.valueOf(failure.getMessage());
                    if (!reason.equals(before)) {
                        LOG.warn("Cannot restore the administrator {} yet, retrying: {}", user.accessKey(), reason);
                    }
                    loop.execute(() -> restoreSoon(user, admin, loop, reason));
                }
            });
        });
    }
}

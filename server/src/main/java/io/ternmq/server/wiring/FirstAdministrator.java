package io.ternmq.server.wiring;

import io.ternmq.Credentials;
import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Role;
import io.ternmq.broker.account.Secrets;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.server.settings.DataDirectory;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the initial administrator for a server that requires authentication from its first start. */
public final class FirstAdministrator {
    private static final String NAME = "admin";
    private static final long RETRY_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(FirstAdministrator.class);

    private final @Nullable Credentials given;
    private final String name;
    private final Path file;

    /**
     * @param given null to generate a secret, and to write it to a file in the data directory. An existing file is
     *     replaced, because the user that it belongs to does not exist.
     */
    public FirstAdministrator(@Nullable Credentials given, Path dataDirectory) {
        this.given = given;
        this.name = given == null ? NAME : given.accessKey();
        this.file = DataDirectory.firstAdministrator(dataDirectory);
    }

    /**
     * Creates the administrator if no user exists.
     *
     * @throws SettingException if the file cannot be written; no user is created then
     */
    public void createIfAbsent(AdminExecutor adminExecutor) {
        String first = adminExecutor.callAs(Principal.OWNER, adminService -> attempt(adminService, ""));
        if (!first.isEmpty()) {
            // The array needs no synchronization, because runs of a periodic task never overlap.
            String[] rejection = {first};
            adminExecutor.schedulePeriodic(RETRY_MS, adminService -> {
                if (!rejection[0].isEmpty()) {
                    rejection[0] = attempt(adminService, rejection[0]);
                }
            });
        }
    }

    /**
     * Creates the administrator if no user exists, on a server that shares its database with others that may start at
     * the same time.
     */
    public void createIfAbsent(AccountAdmin accounts) {
        if (!accounts.list().isEmpty()) {
            return;
        }
        try {
            var _ = accounts.put(name, credentials(), AccountAdmin.Mode.CREATE);
            logCreated();
        } catch (AdminException rejected) {
            if (rejected.kind() == AdminException.Kind.UNAVAILABLE
                    || accounts.list().isEmpty()) {
                throw rejected;
            }
            discardCredentials(); // another server created the administrator first
        }
    }

    private void logCreated() {
        LOG.info(
                "Created the administrator {}; the secret is in {}",
                name,
                given == null ? file : ServerSetting.ACCESS_FIRST_ADMIN_FILE.key());
    }

    private void discardCredentials() {
        if (given == null) {
            var _ = file.toFile().delete();
        }
    }

    private AccountChange credentials() {
        if (given != null) {
            return new AccountChange(Role.ADMIN, null, null, given.secretKey(), null);
        }
        String secret = Secrets.random();
        try {
            AtomicFile.replace(file, "user=" + NAME + "\nsecret=" + secret + "\n");
        } catch (IOException unwritable) {
            throw new SettingException(
                    ServerSetting.ACCESS.key() + ": cannot write the first administrator's credentials: " + unwritable);
        }
        return new AccountChange(Role.ADMIN, null, null, secret, null);
    }

    /**
     * Tries once to create the administrator. In a cluster, this is rejected until all nodes have the key that
     * encrypts user secrets.
     *
     * @param before the previous attempt's rejection reason; the same reason is not logged again
     * @return the rejection reason; empty if a user now exists
     */
    private String attempt(AdminService adminService, String before) {
        if (!adminService.accounts().list().isEmpty()) {
            return "";
        }

        AccountChange administrator = credentials();
        try {
            var _ = adminService.accounts().put(name, administrator, AccountAdmin.Mode.CREATE);
        } catch (RejectedException rejected) {
            if (rejected.errorCode() != ErrorCode.NOT_PERMITTED && rejected.errorCode() != ErrorCode.BUSY) {
                throw rejected; // the user may have been stored, so keep the file
            }
            discardCredentials();
            if (!rejected.detail().equals(before)) {
                LOG.warn(
                        "No user can log in yet. The first administrator is created as soon as this is resolved: {}",
                        rejected.detail());
            }
            return rejected.detail();
        }

        adminService.appendAudit("user put", name, AdminCaller.OWNER.name(), Map.of("what", administrator.toString()));
        logCreated();
        return "";
    }
}

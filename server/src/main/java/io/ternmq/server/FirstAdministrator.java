package io.ternmq.server;

import io.ternmq.broker.account.AccessMode;
import io.ternmq.broker.account.AccountChange;
import io.ternmq.broker.account.Role;
import io.ternmq.broker.account.Secrets;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.manage.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the initial administrator for a server that requires authentication from its first start. */
final class FirstAdministrator {
    private static final String NAME = "admin";
    private static final long RETRY_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(FirstAdministrator.class);

    private FirstAdministrator() {}

    /**
     * Creates the administrator if no user exists, and writes the credentials to a file.
     *
     * @param file the credentials file; an existing one is replaced, since it is useless without the user
     * @throws SettingException if the file cannot be written; no user is created then
     */
    static void make(AccessMode mode, Management management, Path file) {
        if (mode != AccessMode.REQUIRED) {
            return;
        }
        String first = management.askHere(desk -> attempt(desk, file, ""));
        if (!first.isEmpty()) {
            String[] rejection = {first}; // runs of a periodic task never overlap
            management.every(RETRY_MS, desk -> {
                if (!rejection[0].isEmpty()) {
                    rejection[0] = attempt(desk, file, rejection[0]);
                }
            });
        }
    }

    /**
     * In a cluster, creating the user is rejected until all nodes have the key that encrypts its secret.
     *
     * @param before the previous attempt's result, which is not logged again
     * @return the rejection reason; empty if a user now exists
     */
    private static String attempt(Desk desk, Path file, String before) {
        if (!desk.accounts().list().isEmpty()) {
            return "";
        }

        String secret = Secrets.random();
        try {
            boolean unused = Files.deleteIfExists(file);
            OwnersFile.create(file, "user=" + NAME + "\nsecret=" + secret + "\n");
        } catch (IOException unwritable) {
            throw new SettingException(
                    ServerSetting.ACCESS.key() + ": cannot write the first administrator's credentials: " + unwritable);
        }
        AccountChange administrator = new AccountChange(Role.ADMIN, null, null, secret, null);
        try {
            var unused = desk.accounts().put(NAME, administrator, Topics.Mode.CREATE);
        } catch (RefusedException rejected) {
            if (rejected.refusal() != Refusal.NOT_PERMITTED && rejected.refusal() != Refusal.BUSY) {
                throw rejected; // the user may have been stored, so keep the file
            }
            boolean unused = file.toFile().delete();
            if (!rejected.detail().equals(before)) {
                LOG.warn(
                        "No user can log in yet. The first administrator is created as soon as this is resolved: {}",
                        rejected.detail());
            }
            return rejected.detail();
        }

        LOG.info("Created the administrator {}; the secret is in {}", NAME, file);
        return "";
    }
}

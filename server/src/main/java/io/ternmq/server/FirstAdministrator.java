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

/** Makes the user without whom nobody could use a server that asks for a login from its first start. */
final class FirstAdministrator {
    private static final String NAME = "admin";
    private static final long RETRY_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(FirstAdministrator.class);

    private FirstAdministrator() {}

    /**
     * Makes him where there is no user, and keeps his name and secret in a file.
     *
     * @param file gets them; replaced, since it is of no use without the user
     * @throws SettingException when the file cannot be written: then there is no user either
     */
    static void make(AccessMode mode, Management management, Path file) {
        if (mode != AccessMode.REQUIRED) {
            return;
        }
        String first = management.askHere(desk -> attempt(desk, file, ""));
        if (!first.isEmpty()) {
            String[] rejection = {first}; // runs of a periodic task are ordered
            management.every(RETRY_MS, desk -> {
                if (!rejection[0].isEmpty()) {
                    rejection[0] = attempt(desk, file, rejection[0]);
                }
            });
        }
    }

    /**
     * In a cluster the user is rejected until all nodes have the key of its secret.
     *
     * @param before the last attempt's result, which is not logged again
     * @return why it was rejected; empty when there is a user now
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
                    ServerSetting.ACCESS.key() + ": the first administrator's secret cannot be kept: " + unwritable);
        }
        AccountChange administrator = new AccountChange(Role.ADMIN, null, null, secret, null);
        try {
            var unused = desk.accounts().put(NAME, administrator, Topics.Mode.CREATE);
        } catch (RefusedException rejected) {
            if (rejected.refusal() != Refusal.NOT_PERMITTED && rejected.refusal() != Refusal.BUSY) {
                throw rejected; // it may have been stored, so the file stays
            }
            boolean unused = file.toFile().delete();
            if (!rejected.detail().equals(before)) {
                LOG.warn(
                        "Nobody can log in yet. The first administrator is created as soon as this is resolved: {}",
                        rejected.detail());
            }
            return rejected.detail();
        }

        LOG.info("Made the user {}, an administrator; the secret is in {}", NAME, file);
        return "";
    }
}

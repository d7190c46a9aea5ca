package io.ternmq.server.settings;

import io.ternmq.Credentials;
import io.ternmq.broker.account.Account;
import io.ternmq.broker.account.Secrets;
import io.ternmq.cli.client.CredentialsFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How clients log in, beyond the stored users.
 *
 * @param recovery the administrator to restore at the start; null for none
 */
public record AccessPlan(@Nullable Credentials recovery) {
    /** @throws SettingException if a file is unusable */
    static AccessPlan of(ServerConfig config) {
        return new AccessPlan(recovery(config.get(ServerSetting.ACCESS_RECOVERY_FILE)));
    }

    private static @Nullable Credentials recovery(String file) {
        if (file.isEmpty()) {
            return null;
        }
        try {
            Credentials user = CredentialsFile.read(Path.of(file));
            Account.checkName(user.accessKey());
            var unused = Secrets.checked("secret", user.secretKey());
            return user;
        } catch (IOException | IllegalArgumentException unusable) {
            throw new SettingException(ServerSetting.ACCESS_RECOVERY_FILE.key() + ": " + unusable.getMessage());
        }
    }
}

package io.ternmq.server.settings;

import io.ternmq.broker.account.Authentication;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.StoredCatalog;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Whether other machines can reach a server, directly or through a proxy on its machine, and who must therefore log in.
 *
 * @param configured the setting {@code access}
 * @param cause the setting that exposes the server, with its value; empty if none does
 */
public record Exposure(AccessMode configured, String cause) {

    public static Exposure of(ServerConfig config) {
        boolean isLoopback = ListenAddress.of(config.get(ServerSetting.HOST)).isLoopbackAddress();
        String cause = Stream.of(
                        ServerSetting.HOST,
                        ServerSetting.EXTERNAL_ADDRESS,
                        ServerSetting.EXTERNAL_KAFKA_ADDRESS,
                        ServerSetting.HTTP_TRUSTED_PROXIES,
                        ServerSetting.PROXY_PROTOCOL_FROM)
                .filter(setting -> setting.equals(ServerSetting.HOST)
                        ? !isLoopback
                        : !config.get(setting).isEmpty())
                .map(setting -> setting.key() + "=" + config.get(setting))
                .findFirst()
                .orElse("");
        return new Exposure(config.get(ServerSetting.ACCESS), cause);
    }

    public boolean isExposed() {
        return !cause.isEmpty();
    }

    /** Returns when clients must log in. */
    public AccessMode access() {
        return isImplied() ? AccessMode.REQUIRED : configured;
    }

    private boolean isImplied() {
        return configured == AccessMode.AUTO && isExposed();
    }

    /**
     * Keeps a server from locking out the clients of its topics without anyone having chosen that. Changes no file.
     *
     * @throws SettingException if only the exposure requires logins, and the directory has topics but no users
     */
    public void requireUsersForData(Path data) throws IOException {
        Path shard = DataDirectory.shard(data);
        if (isImplied() && Files.isDirectory(shard)) {
            requireUsersForData(StoredCatalog.read(DiskDirectory.open(shard), Authentication::hasUsers));
        }
    }

    /** Like {@link #requireUsersForData(Path)}, for the catalog of the metadata shard. */
    public void requireUsersForData(Catalog stored) {
        if (isImplied()
                && !Authentication.hasUsers(stored)
                && stored.topics().stream().anyMatch(topic -> isUsed(topic.name()))) {
            throw new SettingException(ServerSetting.ACCESS.key()
                    + ": 'auto', but other machines can reach this server ("
                    + cause + "), and it has topics and no users (expected: access=required, which creates the user"
                    + " admin and makes the clients of every protocol log in; or access=off, which gives anyone who can"
                    + " reach it full access)");
        }
    }

    private static boolean isUsed(String topic) {
        return !Names.isInternalTopic(topic) || topic.startsWith(Names.MQTT_GROUP);
    }

    /** Says who must log in on an exposed server; empty for any other. */
    public String describe() {
        if (!isExposed()) {
            return "";
        }
        return "Other machines can reach it (" + cause + "), "
                + (configured == AccessMode.OFF
                        ? "and with access=off they need no login"
                        : "so the clients of every protocol must log in");
    }
}

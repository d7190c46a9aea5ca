package io.ternmq.server.settings;

import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeTlsMode;
import io.ternmq.tls.CertificateTls;
import io.ternmq.tls.SharedSecretTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the settings for mutual TLS between nodes. */
public final class NodeTls {
    private NodeTls() {}

    /** @throws SettingException if other machines can reach the inter-node port, and nodes could prove nothing */
    static void requireCredentials(ServerConfig config) {
        if (!hasCredentials(config) && !isLoopback(config)) {
            throw new SettingException(ServerSetting.CLUSTER_SECRET_FILE.key()
                    + ": '' (expected: a file with a secret that all nodes share, as from 'openssl rand -base64 32', or"
                    + " else cluster.tls-certificate, because other machines can reach this node). To add it to a running"
                    + " cluster, begin with cluster.tls-mode=allowed; see docs/operate/cluster-tls.md");
        }
    }

    /** Returns a warning while a node that other machines can reach has not finished turning on TLS. */
    public static Optional<String> warning(NodeConfig node) {
        return isRequired(node.settings()) || isLoopback(node.settings())
                ? Optional.empty()
                : Optional.of("Until cluster.tls-mode is required, anyone who can reach the inter-node port "
                        + node.cluster().own().peerAddress()
                        + " can read messages and change the cluster; see docs/operate/cluster-tls.md");
    }

    private static boolean isLoopback(ServerConfig config) {
        return ListenAddress.of(config.get(ServerSetting.HOST)).isLoopbackAddress();
    }

    private static boolean hasCredentials(ServerConfig config) {
        return !config.get(ServerSetting.CLUSTER_SECRET_FILE).isEmpty()
                || !config.get(ServerSetting.CLUSTER_TLS_CERTIFICATE).isEmpty();
    }

    /** Returns whether the inter-node port rejects callers that are not nodes of this cluster. */
    public static boolean isRequired(ServerConfig config) {
        return hasCredentials(config) && config.get(ServerSetting.CLUSTER_TLS_MODE) == NodeTlsMode.REQUIRED;
    }

    /**
     * Returns the TLS identity with which this node authenticates to its peers, or null if none is configured.
     *
     * @throws SettingException if the configuration is incomplete or the files do not match
     */
    public static @Nullable NodeIdentity identity(ServerConfig serverConfig) {
        List<Setting<String>> required = List.of(
                ServerSetting.CLUSTER_TLS_CERTIFICATE,
                ServerSetting.CLUSTER_TLS_KEY,
                ServerSetting.CLUSTER_TLS_AUTHORITIES);
        List<String> files = required.stream().map(serverConfig::get).toList();
        NodeTlsMode mode = serverConfig.get(ServerSetting.CLUSTER_TLS_MODE);
        String secretFile = serverConfig.get(ServerSetting.CLUSTER_SECRET_FILE);
        boolean hasCertificate = !files.stream().allMatch(String::isEmpty);
        if (!secretFile.isEmpty()) {
            if (hasCertificate) {
                throw new SettingException(
                        "cluster.secret-file, cluster.tls-*: both are set (expected: a secret or certificates)");
            }
            return ofSecret(secretFile, mode);
        }
        if (!hasCertificate) {
            var given = serverConfig.rawValue(ServerSetting.CLUSTER_TLS_MODE);
            if (!given.source().equals("default")) {
                throw new SettingException("cluster.tls-mode: '" + given.text()
                        + "' (expected: only with cluster.secret-file or cluster.tls-certificate)");
            }
            return null;
        }
        int missing = files.indexOf("");
        if (missing >= 0) {
            throw new SettingException(required.get(missing).key()
                    + ": '' (expected: a file path, since other cluster.tls-* settings are set)");
        }
        try {
            CertificateTls certificates = Certificates.forNodes(serverConfig);
            return new NodeIdentity(certificates.keyManager(), certificates, mode);
        } catch (IllegalArgumentException e) {
            throw new SettingException("cluster.tls-*: " + e.getMessage());
        }
    }

    /** @throws SettingException if the file is unreadable or invalid */
    public static NodeIdentity ofSecret(String file, NodeTlsMode mode) {
        String setting = ServerSetting.CLUSTER_SECRET_FILE.key() + ": '" + file + "'";
        try {
            SharedSecretTls secret = SharedSecretTls.read(Path.of(file));
            return new NodeIdentity(secret.newKeyManager(), secret, mode);
        } catch (IOException e) {
            throw new SettingException(setting + " (expected: a readable file): " + e);
        } catch (GeneralSecurityException e) {
            throw new SettingException(setting + ": " + e.getMessage());
        }
    }
}

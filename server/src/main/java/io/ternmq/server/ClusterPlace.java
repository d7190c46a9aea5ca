package io.ternmq.server;

import io.ternmq.cluster.Address;
import io.ternmq.cluster.ClusterSettings;
import io.ternmq.cluster.NodeIdentity;
import io.ternmq.cluster.ShardPlace;
import io.ternmq.tls.ServerTls;
import io.ternmq.tls.TlsFiles;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's configuration for one shard of its cluster.
 *
 * @param settings the effective server settings; the advertised address is the one the cluster knows the node by
 * @param listenHost the bind address for client connections
 */
public record ClusterPlace(Settings settings, ClusterSettings cluster, String listenHost) {

    /** @throws SettingException if settings conflict */
    static ClusterPlace of(Settings settings, ShardPlace shard) {
        List<Address> nodes = firstNodes(settings);
        List<Address> join = addresses(settings, ServerSetting.CLUSTER_JOIN);
        if (!nodes.isEmpty() && !join.isEmpty()) {
            throw new SettingException(ServerSetting.CLUSTER_NODES.key() + ", " + ServerSetting.CLUSTER_JOIN.key()
                    + ": both are set (expected: the first to bootstrap a cluster, or the second to join one)");
        }
        int port = settings.get(ServerSetting.BROKER_PORT);
        if (port == 0) {
            throw new SettingException(
                    ServerSetting.BROKER_PORT.key() + ": '0' (expected: a fixed port in a cluster)");
        }
        Address own = nodes.isEmpty() ? new Address(advertised(settings), port) : own(settings, nodes, port);
        InetAddress listen = ListenAddress.of(settings.get(ServerSetting.HOST));
        if (listen.isLoopbackAddress() && !resolved(own.host()).isLoopbackAddress()) {
            throw new SettingException(ServerSetting.HOST.key() + ": '" + settings.get(ServerSetting.HOST)
                    + "' (expected: an address reachable from other nodes, such as " + own.host() + ")");
        }
        Path data = Path.of(settings.get(ServerSetting.DATA_DIR));
        int replicas = shard.layout().replicas();
        if (replicas > nodes.size() && nodes.size() > 1 && !Files.exists(DataFolder.cluster(data))) {
            throw new SettingException(
                    ServerSetting.CLUSTER_REPLICAS.key() + ": '" + replicas + "' (expected: at most " + nodes.size()
                            + ", the number of nodes; a cluster bootstrapped with one node adds replicas as nodes join)");
        }
        var cluster = new ClusterSettings(
                own,
                nodes,
                join,
                DataFolder.cluster(data),
                DataFolder.shard(data),
                NodeShard.ports(settings),
                identity(settings),
                settings.get(ServerSetting.CLUSTER_ELECTION_TIMEOUT),
                shard);
        return new ClusterPlace(settings.with(ServerSetting.ADVERTISE, own.host()), cluster, listen.getHostAddress());
    }

    /**
     * Returns the TLS identity with which this node authenticates to its peers, or null if none is configured.
     *
     * @throws SettingException if the configuration is incomplete or the files do not match
     */
    public static @Nullable NodeIdentity identity(Settings settings) {
        List<Setting<String>> wanted = List.of(
                ServerSetting.CLUSTER_TLS_CERTIFICATE,
                ServerSetting.CLUSTER_TLS_KEY,
                ServerSetting.CLUSTER_TLS_AUTHORITIES);
        List<String> files = wanted.stream().map(settings::get).toList();
        if (files.stream().allMatch(String::isEmpty)) {
            return null;
        }
        int missing = files.indexOf("");
        if (missing >= 0) {
            throw new SettingException(wanted.get(missing).key()
                    + ": '' (expected: a file path, since other cluster.tls-* settings are set)");
        }
        var identity = new NodeIdentity(Path.of(files.get(0)), Path.of(files.get(1)), Path.of(files.get(2)));
        try {
            var unused = new ServerTls(
                    Optional.of(
                            new TlsFiles(identity.certificate(), identity.key(), Optional.of(identity.authorities()))),
                    true);
        } catch (IllegalArgumentException e) {
            throw new SettingException("cluster.tls-*: " + e.getMessage());
        }
        return identity;
    }

    private static List<Address> addresses(Settings settings, Setting<String> setting) {
        String text = settings.get(setting);
        try {
            return text.isEmpty()
                    ? List.of()
                    : Arrays.stream(text.split(",", -1)).map(Address::parse).toList();
        } catch (IllegalArgumentException e) {
            throw new SettingException(setting.key() + ": " + e.getMessage());
        }
    }

    private static String advertised(Settings settings) {
        String advertise = settings.get(ServerSetting.ADVERTISE);
        return advertise.isEmpty()
                ? ListenAddress.advertised(ListenAddress.of(settings.get(ServerSetting.HOST)))
                : advertise;
    }

    /** Finds this node in the list, by port and then by address. */
    private static Address own(Settings settings, List<Address> nodes, int port) {
        String advertise = settings.get(ServerSetting.ADVERTISE);
        List<Address> here = nodes.stream()
                .filter(node -> node.port() == port)
                .filter(node ->
                        advertise.isEmpty() ? isHere(node.host()) : node.host().equals(advertise))
                .distinct()
                .toList();
        if (here.size() != 1) {
            String what = advertise.isEmpty() ? "an address of this machine" : advertise;
            throw new SettingException(ServerSetting.CLUSTER_NODES.key() + ": " + nodes + " (expected: " + what
                    + " with port " + port + " listed exactly once; set server.advertise to identify this node)");
        }
        return here.get(0);
    }

    /** Returns the nodes that bootstrap the cluster; empty for a standalone server. */
    static List<Address> firstNodes(Settings settings) {
        return addresses(settings, ServerSetting.CLUSTER_NODES);
    }

    /** Returns the hosts of the bootstrap nodes that use this node's broker port. */
    static List<String> hostsAtOwnPort(Settings settings) {
        return firstNodes(settings).stream()
                .filter(node -> node.port() == settings.get(ServerSetting.BROKER_PORT))
                .map(Address::host)
                .toList();
    }

    /** A host name that does not currently resolve counts as remote. */
    private static boolean isHere(String host) {
        try {
            return OwnName.isHere(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static InetAddress resolved(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new SettingException(ServerSetting.CLUSTER_NODES.key() + ": '" + host
                    + "' (expected: an address, or a name that resolves to one)");
        }
    }
}

package io.ternmq.http;

import io.ternmq.broker.access.CreationRules;
import io.ternmq.http.api.ServerResource;
import io.ternmq.http.guard.TrustedProxies;
import io.ternmq.http.shards.ClusterShards;
import io.ternmq.tls.ServerTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * What can be set about the HTTP server.
 *
 * @param host the address to listen on
 * @param ports where; 0 takes a free one
 * @param yields whether a port that is taken gives way to a free one, since nobody asked for it
 * @param hostNames by which the server may be called, besides localhost and addresses
 * @param proxies whose forwarding headers are believed
 * @param tls who the server is to clients that encrypt, and whether those of other machines have to
 * @param folder of the data
 * @param tokenFolder where the token is kept
 * @param reserveBytes with less space than that on the folder's disk messages are refused
 * @param creation what comes into being because somebody used it
 * @param identity what the server says of itself
 * @param settings what the server was set to
 * @param shards of its cluster
 */
public record HttpSettings(
        String host,
        List<Integer> ports,
        boolean yields,
        Set<String> hostNames,
        TrustedProxies proxies,
        ServerTls tls,
        Path folder,
        Path tokenFolder,
        long reserveBytes,
        CreationRules creation,
        ServerResource.Identity identity,
        List<ServerResource.SettingView> settings,
        ClusterShards shards) {
    /** Where it listens by default. */
    public static final int PORT = 8080;

    /** Keeps copies. */
    public HttpSettings {
        ports = List.copyOf(ports);
        hostNames = Set.copyOf(hostNames);
        settings = List.copyOf(settings);
    }
}

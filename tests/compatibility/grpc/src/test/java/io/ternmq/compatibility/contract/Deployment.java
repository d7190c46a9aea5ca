package io.ternmq.compatibility.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.client.json.JsonObject;
import io.ternmq.compatibility.ServerGroup;
import io.ternmq.compatibility.ServerGroup.Endpoints;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.awaitility.Awaitility;

/**
 * Servers with users, which all cases of a run share.
 *
 * @param entry the server that clients connect to; in a cluster of several nodes, a follower of the first shard
 * @param operator the REST API as an administrator
 * @param user may send to and receive from every topic and group
 * @param senders that user's producers; shared, because starting one costs more than most cases do
 * @param largeBodies held while a case has a body of the maximum size in flight; several would exhaust the memory budget
 */
record Deployment(
        ServerGroup servers,
        int shards,
        Endpoints entry,
        Rest operator,
        User user,
        Map<Protocol, ProtocolClient> senders,
        Semaphore largeBodies)
        implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    static Deployment secure(ServerGroup servers, int shards) throws Exception {
        String first = servers.endpoints().get(0).http();
        HttpClient browser = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(new CookieManager())
                .build();
        Rest session = new Rest(browser, first, "");
        Rest owner = new Rest(first, servers.ownerToken());
        // Both are rejected until a cluster has its leaders, and its nodes have shared the key for secrets.
        retry(() -> assertThat(owner.call("GET", "topics").names()).doesNotContain("missing"));
        retry(() -> owner.call("PUT", "users/root", "{'role': 'admin', 'password': 'password-of-root'}"));
        // Repeated, because a follower may not know the new user yet.
        String token = Awaitility.await()
                .atMost(START_TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            session.call("POST", "login", "{'user': 'root', 'password': 'password-of-root'}");
                            return session.call("POST", "tokens", "{'user': 'root', 'label': 'contract'}")
                                    .text("token", "");
                        },
                        created -> !created.isEmpty());
        retry(() -> session.call("PUT", "users/root", "{'secret': 'secret-of-root'}"));
        Endpoints entry = entry(servers.endpoints(), new Rest(first, token));
        Rest operator = new Rest(entry.http(), token);
        User user = User.create(operator, "shop", "'send', 'receive'", "'receive'");
        Map<Protocol, ProtocolClient> senders = new EnumMap<>(Protocol.class);
        for (Protocol protocol : Protocol.values()) {
            senders.put(protocol, protocol.client(entry, user));
        }
        return new Deployment(servers, shards, entry, operator, user, senders, new Semaphore(1));
    }

    /** Closes the shared clients. */
    @Override
    public void close() {
        senders.values().forEach(ProtocolClient::closeInBackground);
    }

    private static Endpoints entry(List<Endpoints> nodes, Rest operator) throws Exception {
        if (nodes.size() == 1) {
            return nodes.get(0);
        }
        JsonObject follower = operator.call("GET", "cluster/nodes").objects("items").stream()
                .filter(node -> node.text("role", "").equals("follower"))
                .findFirst()
                .orElseThrow();
        return nodes.stream()
                .filter(node -> node.remoting().equals(follower.text("address", "")))
                .findFirst()
                .orElseThrow();
    }

    private static void retry(ReceiveLoop.Step step) {
        Awaitility.await().atMost(START_TIMEOUT).ignoreExceptions().untilAsserted(step::run);
    }
}

package io.ternmq.server.authorization;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Credentials;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemNanoClock;

/** Signed remoting requests on one connection, without a client library's retries. */
final class RemotingClient implements AutoCloseable {
    private final Connections connections;
    private final ServerConnection serverConnection;
    private final List<String> pushed = new CopyOnWriteArrayList<>();

    RemotingClient(SecuredServer server, Credentials user) {
        connections = new Connections(
                new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.of(user), Optional.empty()),
                SystemNanoClock.INSTANCE);
        for (int code : new int[] {
            RequestCode.CHECK_TRANSACTION_STATE,
            RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
            RequestCode.CONSUME_MESSAGE_DIRECTLY
        }) {
            connections.on(code, (from, request) -> {
                pushed.add(request.body().toString(ISO_8859_1));
                return PushResponse.OK;
            });
        }
        serverConnection =
                connections.to(HostPort.parse(server.fixture.address()).orElseThrow());
    }

    static Call call(int code, String topic, String group) {
        return new Call(code, "request " + code, SecuredServer.TIMEOUT.toMillis())
                .field("topic", topic)
                .field("consumerGroup", group)
                .field("queueId", 0);
    }

    /** Completes with the response's body, or with the word "rejected" if the user lacks a right. */
    CompletableFuture<String> start(Call call) {
        return call.to(
                serverConnection,
                response -> response.code() == ResponseCode.NO_PERMISSION
                        ? Transport.REJECTED
                        : "code " + response.code() + ": " + response.body().toString(ISO_8859_1));
    }

    long number(int code, String topic, String group, String field) {
        return call(code, topic, group)
                .expect(serverConnection, response -> response.getLong(field))
                .join();
    }

    /** Returns once the server has dispatched all earlier requests, and this client has all earlier pushes. */
    void roundTrip() {
        assertThat(start(call(RequestCode.GET_BROKER_CLUSTER_INFO, "none", "none"))
                        .join())
                .isNotEmpty();
    }

    void joinProducers(String clientId, String group) {
        join(clientId, "producerDataSet", group);
    }

    void joinConsumers(String clientId, String group) {
        join(clientId, "consumerDataSet", group);
    }

    /** Returns the response to the heartbeat of a consumer with this filter on the topic. */
    String subscribe(String clientId, String group, String topic, String tag, long version) {
        String body = """
        {"clientID": "%s", "consumerDataSet": [{"groupName": "%s", "subscriptionDataSet":
            [{"topic": "%s", "subString": "%s", "subVersion": %d}]}]}""".formatted(clientId, group, topic, tag, version);
        return start(call(RequestCode.HEART_BEAT, "none", "none").body(body.getBytes(UTF_8)))
                .join();
    }

    /** @param code locks or unlocks the first queue of each topic */
    String lock(int code, String group, String... topics) {
        String queues = Stream.of(topics)
                .map("{\"topic\": \"%s\", \"brokerName\": \"broker-a\", \"queueId\": 0}"::formatted)
                .collect(Collectors.joining(","));
        String body = "{\"consumerGroup\": \"%s\", \"clientId\": \"one\", \"mqSet\": [%s]}".formatted(group, queues);
        return start(call(code, "none", group).body(body.getBytes(UTF_8))).join();
    }

    private void join(String clientId, String role, String group) {
        String body = "{\"clientID\": \"%s\", \"%s\": [{\"groupName\": \"%s\"}]}".formatted(clientId, role, group);
        call(RequestCode.HEART_BEAT, "none", "none")
                .body(body.getBytes(UTF_8))
                .expect(serverConnection)
                .join();
    }

    /** Sends a message or a reply, and returns the response code. */
    int send(int code, String topic, int sysFlag, Map<String, String> properties, String body) {
        return new Call(code, "send", SecuredServer.TIMEOUT.toMillis())
                .field("a", topic)
                .field("b", topic)
                .field("c", "TBW102")
                .field("d", 1)
                .field("e", 0)
                .field("f", sysFlag)
                .field("g", System.currentTimeMillis())
                .field("h", 0)
                .field("i", new String(MessageProperties.format(properties), UTF_8))
                .body(body.getBytes(UTF_8))
                .to(serverConnection, response -> response.code())
                .join();
    }

    /** Returns the bodies of the requests that the server has sent to this client. */
    String pushed() {
        return String.join("", pushed);
    }

    @Override
    public void close() {
        connections.close();
    }
}

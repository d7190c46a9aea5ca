package io.ternmq.kafka.group;

import io.ternmq.kafka.api.FindCoordinatorApi.Found;
import io.ternmq.kafka.api.FindCoordinatorApi.Request;
import io.ternmq.kafka.api.FindCoordinatorApi.Response;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.node.discovery.ListenerDirectory;
import java.util.List;

/** Names the metadata shard's leader for every key. A client may stay with that node, because any node forwards. */
final class FindCoordinatorHandler implements ApiHandler<Request, Response> {
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    private final KafkaBrokers brokers;

    FindCoordinatorHandler(KafkaBrokers brokers) {
        this.brokers = brokers;
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        Found one = find(exchange.connection(), request.keyType(), request.key());
        List<Found> all = request.coordinatorKeys().stream()
                .map(key -> new Found(key, one.nodeId(), one.host(), one.port(), one.errorCode(), one.errorMessage()))
                .toList();
        exchange.respond(
                new Response(0, one.errorCode(), one.errorMessage(), one.nodeId(), one.host(), one.port(), all));
    }

    private Found find(KafkaConnection client, byte keyType, String key) {
        if (keyType != GROUP && keyType != TRANSACTION) {
            return new Found(
                    key, -1, "", -1, KafkaError.INVALID_REQUEST, "key type: " + keyType + " (expected: 0 or 1)");
        }
        ListenerDirectory.Listener broker = brokers.controller(client);
        return new Found(key, broker.id(), broker.host(), broker.port(), KafkaError.NONE, null);
    }
}

package io.ternmq.remoting.client;

import io.ternmq.node.messaging.ShardSession;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.LockBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import java.util.List;

/** Locks and unlocks queues for ordered consumers. */
public final class LockHandler implements RemotingHandler {
    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        LockBody body = LockBody.parse(request.body());
        ShardSession session = exchange.session();
        List<ShardSession.TopicPartition> queues = body.queues().stream()
                .map(exchange.connection()::toLocal)
                .map(queue -> new ShardSession.TopicPartition(queue.topic(), queue.brokerName(), queue.queueId()))
                .toList();
        if (request.code() == RequestCode.UNLOCK_BATCH_MQ) {
            session.unlock(body.group(), body.clientId(), queues, exchange.thenSucceed());
        } else {
            session.lock(body.group(), body.clientId(), queues, exchange.then(held -> respond(exchange, held)));
        }
    }

    private static void respond(Exchange exchange, List<ShardSession.TopicPartition> held) {
        exchange.succeed(JsonObjectBody.of(
                "lockOKMQSet",
                held.stream()
                        .map(queue -> new QueueName(queue.topic(), queue.brokerName(), queue.id()))
                        .toList()));
    }
}

package io.ternmq.remoting.client;

import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.QueueLocking;
import io.ternmq.broker.member.QueueLocks.Locked;
import io.ternmq.broker.member.QueueLocks.LockedQueue;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.LockBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.catalog.Topic;
import java.util.List;

/** Locks and unlocks queues for ordered consumers. */
public final class LockHandler implements RemotingHandler {
    private final RemotingContext context;
    private final ConsumerRules rules;
    private final QueueLocking locking;
    private final String brokerName;

    public LockHandler(RemotingContext context) {
        this.context = context;
        this.rules = new ConsumerRules(context.broker(), context.creation());
        this.locking = context.broker().locking();
        this.brokerName = context.identity().brokerName();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        LockBody body = LockBody.parse(request.body());
        List<LockedQueue> queues = body.queues().stream()
                .filter(this::isLocal)
                .map(queue -> new LockedQueue(queue.topic(), queue.queueId()))
                .distinct()
                .toList();
        if (request.code() == RequestCode.UNLOCK_BATCH_MQ) {
            locking.unlock(
                    exchange.connection(),
                    body.group(),
                    body.clientId(),
                    queues,
                    new ExchangeCallback<>(exchange, count -> exchange.succeed()));
        } else if (rules.find(body.group()) == null) {
            exchange.respond(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "the group '" + body.group() + "' does not exist");
        } else {
            locking.lock(
                    exchange.connection(),
                    body.group(),
                    body.clientId(),
                    queues,
                    new ExchangeCallback<>(exchange, locked -> respond(exchange, locked)));
        }
    }

    private boolean isLocal(QueueName queue) {
        Topic topic = queue.brokerName().equals(brokerName) ? context.catalog().topic(queue.topic()) : null;
        return topic != null && topic.hasQueue(queue.queueId());
    }

    private void respond(Exchange exchange, Locked locked) {
        if (locked.full() && locked.queues().isEmpty()) {
            exchange.respond(ResponseCode.SYSTEM_BUSY, "too many queues are locked, try again later");
        } else {
            exchange.succeed(JsonObjectBody.of(
                    "lockOKMQSet",
                    locked.queues().stream()
                            .map(queue -> context.queue(queue.topic(), queue.queueId()))
                            .toList()));
        }
    }
}

package io.ternmq.remoting.client;

import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.access.QueueLocking;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.member.QueueLocks.Locked;
import io.ternmq.broker.member.QueueLocks.LockedQueue;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.body.LockBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;
import java.util.List;

/** Locks and unlocks queues for ordered consumers. */
public final class LockHandler implements RequestHandler {
    private final BrokerAccess access;
    private final ConsumerRules rules;
    private final QueueLocking locking;
    private final String brokerName;

    public LockHandler(BrokerAccess access) {
        this.access = access;
        this.rules = new ConsumerRules(access.broker(), access.creation());
        this.locking = access.broker().locking();
        this.brokerName = access.identity().brokerName();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        LockBody body = LockBody.parse(request.body());
        List<LockedQueue> queues = body.queues().stream()
                .filter(this::isHere)
                .map(queue -> new LockedQueue(queue.topic(), queue.queueId()))
                .distinct()
                .toList();
        if (request.code() == RequestCode.UNLOCK_BATCH_MQ) {
            locking.unlock(
                    exchange.connection(),
                    body.group(),
                    body.clientId(),
                    queues,
                    new ExchangeAnswer<>(exchange, count -> exchange.succeed()));
        } else if (rules.find(body.group()) == null) {
            exchange.answer(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "the group '" + body.group() + "' does not exist");
        } else {
            locking.lock(
                    exchange.connection(),
                    body.group(),
                    body.clientId(),
                    queues,
                    new ExchangeAnswer<>(exchange, locked -> answer(exchange, locked)));
        }
    }

    private boolean isHere(QueueName queue) {
        Topic topic = queue.brokerName().equals(brokerName) ? access.catalog().topic(queue.topic()) : null;
        return topic != null && topic.hasQueue(queue.queueId());
    }

    private void answer(Exchange exchange, Locked locked) {
        if (locked.full() && locked.queues().isEmpty()) {
            exchange.answer(ResponseCode.SYSTEM_BUSY, "too many queues are locked, try again later");
        } else {
            exchange.succeed(JsonObject.of(
                    "lockOKMQSet",
                    locked.queues().stream()
                            .map(queue -> access.queue(queue.topic(), queue.queueId()))
                            .toList()));
        }
    }
}

package io.ternmq.remoting.client;

import io.ternmq.broker.access.GroupFounder;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.member.ConsumerJoin;
import io.ternmq.broker.member.ConsumerKind;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Subscription;
import io.ternmq.protocol.remoting.LanguageCode;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.HeartbeatBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RequestHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Registers a client from its heartbeat. Unknown groups are auto-created first, each with its retry topic. */
public final class HeartbeatHandler implements RequestHandler {
    private final BrokerAccess access;
    private final GroupFounder founder;

    public HeartbeatHandler(BrokerAccess access) {
        this.access = access;
        this.founder = new GroupFounder(access.broker(), access.creation());
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        HeartbeatBody heartbeat = HeartbeatBody.parse(request.body());
        exchange.connection().callsItself(heartbeat.clientId());
        Member member = new Member(
                heartbeat.clientId(),
                LanguageCode.name(request.language()),
                request.version(),
                exchange.connection(),
                exchange.connection().principal());
        Map<String, List<Subscription>> consumers = new HashMap<>();
        heartbeat.consumers().forEach(consumer -> consumers.put(consumer.group(), consumer.subscriptions()));
        consumers.keySet().forEach(member.principal()::toReceive);
        if (mayJoin(exchange, consumers, heartbeat)) {
            founder.found(exchange.replies(), consumers.keySet(), () -> {
                // Check again: later heartbeats may have overtaken this one while its groups were being created.
                if (mayJoin(exchange, consumers, heartbeat)) {
                    join(exchange, heartbeat, member);
                }
            });
        }
    }

    /** Validates a consumer's subscription before the consumer starts. */
    public void check(Exchange exchange, RemotingFrame request) {
        Subscription subscription = HeartbeatBody.subscriptionOf(request.body());
        String problem = subscription == null ? null : subscription.problem();
        if (problem == null) {
            exchange.succeed();
        } else {
            exchange.answer(ResponseCode.SUBSCRIPTION_PARSE_FAILED, problem);
        }
    }

    /** Returns false and sends an error response if the client would exceed the membership limits. */
    private boolean mayJoin(Exchange exchange, Map<String, List<Subscription>> consumers, HeartbeatBody heartbeat) {
        String obstacle = access.membership()
                .obstacle(exchange.connection(), heartbeat.clientId(), consumers, heartbeat.producerGroups());
        if (obstacle != null) {
            exchange.answer(ResponseCode.SYSTEM_ERROR, "heartbeat: " + obstacle);
        }
        return obstacle == null;
    }

    private void join(Exchange exchange, HeartbeatBody heartbeat, Member member) {
        boolean wantsSubscriptions = heartbeat.fingerprint() == 0;
        if (exchange.connection().isOpen()) {
            for (HeartbeatBody.Consumer consumer : heartbeat.consumers()) {
                wantsSubscriptions |= joinConsumers(heartbeat, consumer, member);
            }
            for (String group : heartbeat.producerGroups()) {
                access.membership().joinProducers(member, group);
            }
        }
        exchange.begin(ResponseCode.SUCCESS, null)
                .field("IS_SUPPORT_HEART_BEAT_V2", true)
                .field("IS_SUB_CHANGE", wantsSubscriptions);
        exchange.end();
    }

    private boolean joinConsumers(HeartbeatBody heartbeat, HeartbeatBody.Consumer consumer, Member member) {
        GroupConfig group = access.catalog().group(consumer.group());
        if (group == null) {
            return false;
        }
        ConsumerJoin join = new ConsumerJoin(
                consumer.group(),
                consumer.kind(),
                consumer.subscriptions(),
                heartbeat.abridged(),
                heartbeat.fingerprint(),
                group.notifyMembers() && consumer.kind().sharing() == ConsumerKind.Sharing.CLUSTERING);
        return access.membership().joinConsumers(member, join).wantsSubscriptions();
    }
}

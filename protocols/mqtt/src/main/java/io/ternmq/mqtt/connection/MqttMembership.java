package io.ternmq.mqtt.connection;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.Pollers;
import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.mqtt.tail.LogTailers;

/**
 * Registers a connection as a group member for admin views and alerts: as a consumer if it subscribes, and as a
 * producer unless it only subscribes.
 */
final class MqttMembership {
    /** The producer group under which MQTT publishers are listed. */
    private static final String PRODUCER_GROUP = "MQTT";

    private final MqttConnections mqttConnections;
    private final MqttConnection client;
    private boolean hasPublished;
    private boolean isListedAsConsumer;

    MqttMembership(MqttConnections mqttConnections, MqttConnection client) {
        this.mqttConnections = mqttConnections;
        this.client = client;
    }

    void published(MqttSession mqttSession) {
        if (!hasPublished) {
            hasPublished = true;
            renew(mqttSession);
        }
    }

    /** Call when subscriptions change, and more often than the membership timeout. */
    void renew(MqttSession mqttSession) {
        Principal user = client.principal();
        if (!user.isAuthenticated() || !client.isOpen()) {
            return;
        }
        if (hasPublished || !mqttSession.hasSubscription()) {
            membership()
                    .joinProducers(
                            new Member(client.id(), "MQTT", client.isV5() ? 5 : 3, client, user), PRODUCER_GROUP);
        } else {
            membership().leaveProducers(client, PRODUCER_GROUP);
        }
        if (!mqttSession.hasPlainSubscription()) {
            leaveConsumers();
        } else if (isListedAsConsumer || mqttConnections.listSubscriber()) {
            isListedAsConsumer = true;
            membership()
                    .pollers()
                    .seen(new Pollers.Poller(LogTailers.GROUP, client.id(), client.remoteAddress(), "mqtt"), 0);
        }
    }

    void end() {
        membership().connectionLost(client);
        leaveConsumers();
    }

    private void leaveConsumers() {
        if (isListedAsConsumer) {
            isListedAsConsumer = false;
            mqttConnections.unlistSubscriber();
            membership().pollers().remove(LogTailers.GROUP, client.id());
        }
    }

    private Membership membership() {
        return mqttConnections.access().broker().membership();
    }
}

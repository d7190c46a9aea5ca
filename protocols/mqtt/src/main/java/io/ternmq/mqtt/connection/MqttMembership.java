package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.node.pubsub.LogTailers;
import io.ternmq.node.pubsub.Presence;
import io.ternmq.protocol.access.Principal;

/**
 * Registers a connection as a group member, for admin views and alerts. It is listed as a consumer if it subscribes.
 * It is listed as a producer if it has published or has no subscription.
 */
final class MqttMembership {
    private final MqttConnections mqttConnections;
    private final MqttConnection client;
    private final Presence presence;
    private final Presence.ProducerListing producer;
    private boolean hasPublished;
    private boolean isListedAsConsumer;

    MqttMembership(MqttConnections mqttConnections, MqttConnection client) {
        this.mqttConnections = mqttConnections;
        this.client = client;
        this.presence = mqttConnections.pubSub().presence();
        this.producer = presence.newProducer(client.address(), client::close);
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
            producer.renew(client.id(), client.isV5() ? 5 : 3, user);
        } else {
            producer.remove();
        }
        if (!mqttSession.hasPlainSubscription()) {
            leaveConsumers();
        } else if (isListedAsConsumer || mqttConnections.listSubscriber()) {
            isListedAsConsumer = true;
            presence.renewConsumer(LogTailers.GROUP, client.id(), client.remoteAddress());
        }
    }

    void end() {
        producer.end();
        leaveConsumers();
    }

    private void leaveConsumers() {
        if (isListedAsConsumer) {
            isListedAsConsumer = false;
            mqttConnections.unlistSubscriber();
            presence.removeConsumer(LogTailers.GROUP, client.id());
        }
    }
}

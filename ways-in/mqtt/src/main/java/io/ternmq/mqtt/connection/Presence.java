package io.ternmq.mqtt.connection;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.Pollers;
import io.ternmq.mqtt.follow.Followers;
import io.ternmq.mqtt.session.Session;

/**
 * Registers a connection as a group member for admin views and alerts: as a consumer if it subscribes, and as a
 * producer unless it only subscribes.
 */
final class Presence {
    /** The producer group under which MQTT publishers are listed. */
    private static final String PRODUCER_GROUP = "MQTT";

    private final Connections connections;
    private final ClientConnection client;
    private boolean hasPublished;
    private boolean isListedAsConsumer;

    Presence(Connections connections, ClientConnection client) {
        this.connections = connections;
        this.client = client;
    }

    void published(Session session) {
        if (!hasPublished) {
            hasPublished = true;
            renew(session);
        }
    }

    /** Call when subscriptions change, and more often than the membership timeout. */
    void renew(Session session) {
        Principal user = client.principal();
        if (!user.isKnown() || !client.isOpen()) {
            return;
        }
        if (hasPublished || !session.hasSubscription()) {
            membership()
                    .joinProducers(
                            new Member(client.id(), "MQTT", client.isFive() ? 5 : 3, client, user), PRODUCER_GROUP);
        } else {
            membership().leaveProducers(client, PRODUCER_GROUP);
        }
        if (!session.hasPlainSubscription()) {
            leaveConsumers();
        } else if (isListedAsConsumer || connections.listSubscriber()) {
            isListedAsConsumer = true;
            membership()
                    .pollers()
                    .seen(new Pollers.Poller(Followers.GROUP, client.id(), client.remoteAddress(), "mqtt"), 0);
        }
    }

    void end() {
        membership().connectionLost(client);
        leaveConsumers();
    }

    private void leaveConsumers() {
        if (isListedAsConsumer) {
            isListedAsConsumer = false;
            connections.unlistSubscriber();
            membership().pollers().remove(Followers.GROUP, client.id());
        }
    }

    private Membership membership() {
        return connections.access().broker().membership();
    }
}

package io.ternmq.pubsub;

import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.Pollers;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.message.HostAddress;

/** Lists clients as members of groups, for admin views and alerts. */
public final class Presence {
    private static final String PROTOCOL = "mqtt";

    /** The producer group under which publishers are listed. Also shown as their client language. */
    private static final String PRODUCERS = "MQTT";

    private final Membership membership;

    Presence(Membership membership) {
        this.membership = membership;
    }

    /** Lists the client as a consumer for the next minute. */
    public void renewConsumer(String group, String clientId, String address) {
        membership.pollers().seen(new Pollers.Poller(group, clientId, address, PROTOCOL), 0);
    }

    public void removeConsumer(String group, String clientId) {
        membership.pollers().remove(group, clientId);
    }

    /** @param disconnect closes the connection; called on any thread if the membership times out */
    public ProducerListing newProducer(HostAddress address, Runnable disconnect) {
        return new ProducerListing(address, disconnect);
    }

    /** One connection's entry in the list of producers. */
    public final class ProducerListing implements Connection {
        private final HostAddress address;
        private final Runnable disconnect;
        private volatile boolean isEnded;

        private ProducerListing(HostAddress address, Runnable disconnect) {
            this.address = address;
            this.disconnect = disconnect;
        }

        /** Keeps the client listed as a producer. Call again before the membership times out. */
        public void renew(String clientId, int protocolVersion, Principal user) {
            membership.joinProducers(new Member(clientId, PRODUCERS, protocolVersion, this, user), PRODUCERS);
        }

        public void remove() {
            membership.leaveProducers(this, PRODUCERS);
        }

        /** Call when the connection has closed. */
        public void end() {
            isEnded = true;
            membership.connectionLost(this);
        }

        @Override
        public String remoteAddress() {
            return address.toString();
        }

        @Override
        public String protocol() {
            return PROTOCOL;
        }

        @Override
        public boolean isOpen() {
            return !isEnded;
        }

        @Override
        public void membersChanged(String group) {}

        @Override
        public void close() {
            disconnect.run();
        }
    }
}

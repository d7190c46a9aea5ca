package io.ternmq.grpc.client;

import apache.rocketmq.v2.ClientType;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.ConsumerJoin;
import io.ternmq.broker.member.ConsumerKind;
import io.ternmq.broker.member.Membership;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.memory.MemoryUse;

/** Adds clients to groups and removes them, based on their settings and sends. Thread-safe. */
final class GroupRegistrar {
    private static final ConsumerKind BY_LEASE = kind(ConsumerKind.Fetch.LEASE);
    private static final ConsumerKind BY_OFFSET = kind(ConsumerKind.Fetch.PULL);

    private final Broker broker;

    GroupRegistrar(Broker broker) {
        this.broker = broker;
    }

    /** Joins or renews all of the client's groups, because a heartbeat timeout in one group removes it from all. */
    void join(ClientSession session) {
        ClientRole role = session.role();
        Membership membership = broker.membership();
        role.topics().forEach(topic -> membership.joinProducers(session.member(), topic));
        session.transactionTopics().forEach(topic -> membership.joinProducers(session.member(), topic));
        role.group().ifPresent(group -> joinConsumers(session, role, group));
        leaveIfClosed(session);
    }

    /** Applies a client's changed settings. */
    void updateRole(ClientSession session, ClientRole role) {
        ClientRole before = session.role();
        session.setRole(role);
        if (!before.group().equals(role.group())) {
            before.group().ifPresent(group -> broker.membership().leaveConsumers(session, group));
        }
        before.topics().forEach(topic -> leaveProducers(session, topic));
        join(session);
    }

    /** Registers the client as a target for transaction checks on the topic. */
    void addTransactionTopic(ClientSession session, String topic) {
        if (!session.isProducerOf(topic) && !broker.memory().hasCapacity(MemoryUse.SUBSCRIPTIONS, 1)) {
            String unused = broker.memory().reportRejection(MemoryUse.SUBSCRIPTIONS);
            return; // Transaction checks go to other producers of the topic instead.
        }
        session.addTransactionTopic(topic).ifPresent(evicted -> leaveProducers(session, evicted));
        broker.membership().joinProducers(session.member(), topic);
        leaveIfClosed(session);
    }

    void leave(ClientSession session) {
        broker.membership().connectionLost(session);
    }

    private void joinConsumers(ClientSession session, ClientRole role, String group) {
        GroupConfig config = broker.catalog().group(group);
        if (config != null) {
            broker.membership()
                    .joinConsumers(
                            session.member(),
                            new ConsumerJoin(
                                    group, kind(role), role.subscriptions(), false, 0, config.notifyMembers()));
        }
    }

    private static ConsumerKind kind(ClientRole role) {
        return role.type() == ClientType.PULL_CONSUMER ? BY_OFFSET : BY_LEASE;
    }

    private static ConsumerKind kind(ConsumerKind.Fetch fetch) {
        return new ConsumerKind(fetch, ConsumerKind.Sharing.CLUSTERING, ConsumerKind.Start.LAST);
    }

    private void leaveProducers(ClientSession session, String topic) {
        if (!session.isProducerOf(topic)) {
            broker.membership().leaveProducers(session, topic);
        }
    }

    /** The stream may have ended concurrently, and a membership added after that would leak. */
    private void leaveIfClosed(ClientSession session) {
        if (!session.isOpen()) {
            leave(session);
        }
    }
}

package io.ternmq.grpc.client;

import io.ternmq.node.messaging.ShardMessaging;

/**
 * Registers the senders of transactional messages as targets for transaction checks, because clients need not declare
 * their topics. Thread-safe.
 */
public final class TransactionProducers {
    private final GroupRegistrar groupRegistrar;
    private final ClientSessions sessions;

    public TransactionProducers(ShardMessaging messaging, ClientSessions sessions) {
        this.groupRegistrar = new GroupRegistrar(messaging);
        this.sessions = sessions;
    }

    public void register(String clientId, String topic) {
        ClientSession session = sessions.get(clientId);
        if (session != null) {
            groupRegistrar.addTransactionTopic(session, topic);
        }
    }
}

package io.ternmq.grpc.client;

import io.ternmq.broker.access.Broker;

/**
 * Registers the senders of transactional messages as targets for transaction checks, because clients need not declare
 * their topics. Thread-safe.
 */
public final class TransactionProducers {
    private final Registration registration;
    private final ClientSessions sessions;

    public TransactionProducers(Broker broker, ClientSessions sessions) {
        this.registration = new Registration(broker);
        this.sessions = sessions;
    }

    public void sends(String clientId, String topic) {
        ClientSession session = sessions.get(clientId);
        if (session != null) {
            registration.sendsTransactions(session, topic);
        }
    }
}

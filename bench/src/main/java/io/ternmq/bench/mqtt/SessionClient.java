package io.ternmq.bench.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A publisher, and persistent sessions that receive its messages later, all with QoS 1. Not thread-safe. */
public final class SessionClient {
    private final int port;
    private final LoadConnections publishing;
    private final LoadConnection publisher;

    public SessionClient(int port) throws IOException {
        this.port = port;
        publishing = new LoadConnections(port);
        publisher = publishing.open().connect("publisher", true);
        publisher.flush();
        publishing.await(() -> publishing.connectedCount == 1);
    }

    /** Creates a session, and leaves it offline. */
    public void subscribe(String clientId, String filter) throws IOException {
        try (var connections = new LoadConnections(port)) {
            LoadConnection session = connections.open().connect(clientId, false).subscribe(filter, 1);
            session.flush();
            connections.await(() -> connections.subscribedCount == 1);
            session.close();
        }
    }

    /** Waits first if {@code inFlightMax} messages are unacknowledged. */
    public void publish(String topic, byte[] payload, int inFlightMax) throws IOException {
        if (inFlight() >= inFlightMax) {
            publisher.flush();
            publishing.await(() -> inFlight() < inFlightMax);
        }
        publisher.publish(topic.getBytes(UTF_8), 1, false, payload);
    }

    public void awaitAcknowledgements() throws IOException {
        publisher.flush();
        publishing.await(() -> inFlight() == 0);
    }

    private long inFlight() {
        return publisher.publishedCount - publisher.acknowledgedCount;
    }

    /** Receives a session's messages until the condition holds, and returns its connection. */
    public AutoCloseable resume(String clientId, Consumer<byte[]> handler, BooleanSupplier isDone) throws IOException {
        var connections = new LoadConnections(port);
        connections.payloadHandler = handler;
        connections.open().connect(clientId, false).flush();
        connections.await(isDone);
        return connections;
    }
}

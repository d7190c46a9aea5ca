package io.ternmq.mqtt;

import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttPersistable;
import org.eclipse.paho.mqttv5.common.MqttPersistenceException;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttPublish;

/** Eclipse Paho's client, with what it has received. */
final class TestClient implements MqttCallback, AutoCloseable {
    /** What was received, as {@code topic=body}. */
    final List<String> received = new CopyOnWriteArrayList<>();

    /** What was received with QoS 2, the same way, and each message once where the connection was lost in between. */
    final List<String> receivedOnce = new CopyOnWriteArrayList<>();

    final List<MqttMessage> messages = new CopyOnWriteArrayList<>();
    final MqttClient client;
    volatile int disconnectReason = -1;
    private volatile boolean isLost;

    /**
     * Paho 1.2.5 hands over a message with QoS 2 each time that it comes, without saying that it may be repeated, and drops what still waits to be handed
     * over when the connection is lost. But as MQTT asks of clients, it stores each message until the server releases the packet id.
     */
    private final class Unreleased extends MemoryPersistence {
        private static final String RECEIVED = "r-";

        private final Set<String> keys = ConcurrentHashMap.newKeySet();

        @Override
        public void put(String key, MqttPersistable kept) throws MqttPersistenceException {
            if (key.startsWith(RECEIVED) && keys.add(key)) {
                var message = (MqttPublish) kept;
                receivedOnce.add(message.getTopicName() + "=" + text(message.getPayload()));
            }
            super.put(key, kept);
        }

        @Override
        public void remove(String key) throws MqttPersistenceException {
            keys.remove(key);
            super.remove(key);
        }

        /** Not with each connection, but when the client begins anew. */
        @Override
        public void clear() throws MqttPersistenceException {
            keys.clear();
            super.clear();
        }
    }

    private TestClient(String uri, String id) throws MqttException {
        client = new MqttClient(uri, id, new Unreleased());
        client.setTimeToWait(30_000);
        client.setCallback(this);
    }

    static TestClient connect(String uri, String id) throws MqttException {
        return connect(uri, id, options(0));
    }

    static TestClient connect(String uri, String id, MqttConnectionOptions options) throws MqttException {
        var made = new TestClient(uri, id);
        made.client.connect(options);
        return made;
    }

    /** @param expiryS how long the session outlives the connection; 0 also begins anew */
    static MqttConnectionOptions options(long expiryS) {
        var options = new MqttConnectionOptions();
        options.setCleanStart(expiryS == 0);
        options.setSessionExpiryInterval(expiryS);
        options.setConnectionTimeout(30);
        return options;
    }

    void publish(String topic, String body, int qos) throws MqttException {
        client.publish(topic, body.getBytes(StandardCharsets.UTF_8), qos, false);
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
        messages.add(message);
        received.add(topic + "=" + text(message.getPayload()));
    }

    private static String text(byte[] payload) {
        return new String(payload, StandardCharsets.UTF_8);
    }

    @Override
    public void disconnected(MqttDisconnectResponse response) {
        disconnectReason = response.getReturnCode();
        isLost = true;
    }

    /** Paho stops reporting a connection before it reports the reason, and may fail a close until then. */
    void awaitConnectionLoss() {
        await().atMost(Duration.ofMinutes(1)).until(() -> isLost && !client.isConnected());
    }

    @Override
    public void mqttErrorOccurred(MqttException exception) {}

    @Override
    public void deliveryComplete(IMqttToken token) {}

    @Override
    public void connectComplete(boolean reconnect, String serverUri) {}

    @Override
    public void authPacketArrived(int reasonCode, MqttProperties properties) {}

    @Override
    public void close() throws MqttException {
        if (client.isConnected()) {
            client.disconnect();
        }
        client.close(true);
    }

    void retain(String topic, String body) throws MqttException {
        client.publish(topic, body.getBytes(StandardCharsets.UTF_8), 1, true);
    }

    /**
     * Waits until the server has read the PUBACK of each received message. Paho queues one after its callback, on the
     * thread that also completes requests, so it precedes the second request.
     */
    void flushAcknowledgements() throws MqttException {
        client.unsubscribe("never/subscribed");
        client.unsubscribe("never/subscribed");
    }

    /** Waits until that many messages have arrived, and returns all that have. */
    List<String> awaitReceived(int count) {
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5)).until(() -> received.size() >= count);
        return List.copyOf(received);
    }
}

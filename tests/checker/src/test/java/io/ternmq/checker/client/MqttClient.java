package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;

/**
 * Eclipse Paho with MQTT 5 and QoS 1. A group is a persistent session, which subscribes only once. Each connection
 * gets a new Paho client, and so resends nothing.
 */
public final class MqttClient implements Client {
    private static final int PORT = 1883;
    private static final int TIMEOUT_SECONDS = 5;
    private static final long TIMEOUT_MS = TIMEOUT_SECONDS * 1_000L;
    private static final int UNSPECIFIED_ERROR = 0x80;

    private final List<String> hosts;
    private final Optional<Login> login;
    private final AtomicInteger attempts = new AtomicInteger();

    @SuppressWarnings("ThreadLocalUsage") // a process has one instance
    private final ThreadLocal<MqttAsyncClient> publishers = new ThreadLocal<>();

    /** The server refused the message, or never got it. */
    static final class NotPublished extends Exception {
        NotPublished(String reason) {
            super(reason);
        }
    }

    public MqttClient(List<String> hosts, Optional<Login> login) {
        this.login = login;
        this.hosts = hosts;
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.of(Field.REGION, Field.NOTE);
    }

    @Override
    public Set<Feature> features() {
        return Set.of();
    }

    @Override
    public Outcome outcomeOf(Throwable failure) {
        return failure instanceof NotPublished ? Outcome.FAILED : Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) throws MqttException, NotPublished {
        String topic =
                (message.delay().isZero() ? "" : "$delayed/" + message.delay().toSeconds() + "/")
                        + message.topic()
                        + (message.orderingKey().isEmpty() ? "" : "/" + message.orderingKey());
        var properties = new MqttProperties();
        properties.setUserProperties(message.properties().entrySet().stream()
                .map(property -> new UserProperty(property.getKey(), property.getValue()))
                .toList());
        MqttAsyncClient publisher = publisher();
        IMqttToken response;
        try {
            response = publisher.publish(topic, new MqttMessage(message.body().getBytes(UTF_8), 1, false, properties));
            response.waitForCompletion(TIMEOUT_MS);
        } catch (MqttException e) {
            publishers.remove();
            discard(publisher);
            throw e;
        }
        int[] codes = response.getReasonCodes();
        if (codes == null || codes.length == 0 || codes[0] < UNSPECIFIED_ERROR) {
            return Receipt.EMPTY;
        }
        throw new NotPublished("reason code " + codes[0]);
    }

    private MqttAsyncClient publisher() throws NotPublished {
        if (publishers.get() == null) {
            try {
                publishers.set(connect(UUID.randomUUID().toString(), null));
            } catch (MqttException e) {
                throw new NotPublished("not connected: " + e);
            }
        }
        return publishers.get();
    }

    @Override
    public void subscribe(Subscriber subscriber) throws MqttException {
        MqttAsyncClient first = connect(subscriber.group(), subscriber);
        try {
            first.subscribe(subscriber.topic() + "/" + subscriber.filter().getOrDefault(Field.TAG, "#"), 1)
                    .waitForCompletion(TIMEOUT_MS);
        } catch (MqttException e) {
            discard(first);
            throw e;
        }
        Runnable reconnect = () -> {
            MqttAsyncClient connection = first;
            while (true) {
                MqttAsyncClient current = connection;
                if (Time.await(Duration.ofDays(1), () -> !current.isConnected())) {
                    discard(current);
                    connection = Loop.untilResult(subscriber.group(), () -> connect(subscriber.group(), subscriber));
                }
            }
        };
        new Thread(reconnect, subscriber.group()).start();
    }

    private MqttAsyncClient connect(String clientId, Subscriber subscriber) throws MqttException {
        String host = hosts.get(attempts.getAndIncrement() % hosts.size());
        var connection = new MqttAsyncClient("tcp://" + host + ":" + PORT, clientId, new MemoryPersistence());
        var options = new MqttConnectionOptions();
        login.ifPresent(who -> {
            options.setUserName(who.user());
            options.setPassword(who.secret().getBytes(UTF_8));
        });
        options.setConnectionTimeout(1);
        options.setKeepAliveInterval(TIMEOUT_SECONDS);
        if (subscriber != null) {
            options.setCleanStart(false);
            options.setSessionExpiryInterval(Duration.ofDays(7).toSeconds());
            connection.setCallback(new Callback(subscriber));
        }
        try {
            connection.connect(options).waitForCompletion(TIMEOUT_MS);
            return connection;
        } catch (MqttException e) {
            discard(connection);
            throw e;
        }
    }

    /** On another thread, because Paho can block while it closes a broken connection. */
    private static void discard(MqttAsyncClient connection) {
        Runnable close = () -> {
            try {
                connection.disconnectForcibly(0, 1, false);
                connection.close(true);
            } catch (MqttException | RuntimeException e) {
                // it was closed already
            }
        };
        new Thread(close, "closing " + connection.getClientId()).start();
    }

    /** Paho acknowledges a message when the callback returns. */
    private record Callback(Subscriber subscriber) implements MqttCallback {
        @Override
        public void messageArrived(String topic, MqttMessage message) {
            String body = new String(message.getPayload(), UTF_8);
            Map<String, String> properties = new HashMap<>();
            message.getProperties()
                    .getUserProperties()
                    .forEach(property -> properties.put(property.getKey(), property.getValue()));
            Outcome _ = subscriber.handle(new Subscriber.Delivery(
                    body, new ReceivedFields(properties::get).build(), "", -1, Time.nowMicros()));
        }

        @Override
        public void disconnected(MqttDisconnectResponse response) {}

        @Override
        public void mqttErrorOccurred(MqttException error) {}

        @Override
        public void deliveryComplete(IMqttToken token) {}

        @Override
        public void connectComplete(boolean reconnect, String uri) {}

        @Override
        public void authPacketArrived(int reasonCode, MqttProperties properties) {}
    }
}

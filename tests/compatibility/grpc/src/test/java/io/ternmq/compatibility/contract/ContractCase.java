package io.ternmq.compatibility.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ternmq.client.json.JsonObject;
import io.ternmq.compatibility.contract.ProtocolClient.Incoming;
import io.ternmq.compatibility.contract.ProtocolClient.Outgoing;
import io.ternmq.compatibility.contract.ProtocolClient.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** One scenario over one protocol. It has a topic of its own, with two partitions in each shard. */
final class ContractCase implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("ternmq.contract.timeout", 60));

    final Deployment deployment;
    final Protocol protocol;
    final Rest operator;
    final String name;
    final String topic;

    private final List<ProtocolClient> open = new ArrayList<>();

    ContractCase(Deployment deployment, Protocol protocol, String name) throws Exception {
        this.deployment = deployment;
        this.protocol = protocol;
        this.name = name;
        operator = deployment.operator();
        topic = name + "-topic";
        operator.call("PUT", "topics/" + topic, "{'partitions': 2}");
    }

    User newUser(String topicRights, String groupRights) throws Exception {
        return User.create(operator, name + "-user", topicRights, groupRights);
    }

    /** Adds a grant that names this case's groups, so that the user is no guest in them. */
    User newMember(String topicRights) throws Exception {
        return User.create(operator, name + "-user", topicRights, "'receive'", List.of("*", name + "-*"));
    }

    /** The shared producer of the protocol under test. */
    ProtocolClient sender() {
        return sender(protocol);
    }

    ProtocolClient sender(Protocol other) {
        return deployment.senders().get(other);
    }

    /** Opens a client of the protocol under test, which is closed with this case. */
    ProtocolClient newClient() {
        return newClient(protocol, deployment.user());
    }

    ProtocolClient newClient(Protocol other, User as) {
        ProtocolClient client = other.client(deployment.entry(), as);
        open.add(client);
        return client;
    }

    Outgoing message(String body) {
        return new Outgoing(topic, body.getBytes(ISO_8859_1), null, null, null, null);
    }

    /** Creates a group that retries twice. */
    Subscription group() throws Exception {
        return group("group", false, null, null);
    }

    Subscription group(String suffix, boolean ordered, @Nullable String tag, @Nullable String sql) throws Exception {
        Subscription subscription = new Subscription(topic, name + "-" + suffix, ordered, tag, sql);
        operator.call(
                "PUT",
                path(subscription),
                "{'ordered': %b, 'retriesMax': 2, 'retryDelays': ['%s']}"
                        .formatted(ordered, ProtocolClient.RETRY_DELAY));
        return subscription;
    }

    /** The group's path in the REST API. */
    String path(Subscription subscription) {
        return "groups/" + Rest.encode(protocol.groupOf(subscription));
    }

    /** Subscribes, and returns the growing list of all deliveries, including the failed ones. */
    static List<Incoming> consume(ProtocolClient client, Subscription subscription, Predicate<Incoming> handler)
            throws Exception {
        List<Incoming> deliveries = new CopyOnWriteArrayList<>();
        client.subscribe(subscription, message -> {
            boolean succeeded = handler.test(message);
            deliveries.add(message);
            return succeeded;
        });
        return deliveries;
    }

    List<Incoming> consume(Subscription subscription) throws Exception {
        return consume(newClient(), subscription, message -> true);
    }

    /** Waits for at least {@code count} deliveries, and returns their bodies. */
    static List<String> awaitBodies(List<Incoming> deliveries, int count) {
        eventually(() -> assertThat(deliveries.size())
                .as(() -> "deliveries, of which the first are "
                        + deliveries.stream().limit(8).map(ContractCase::brief).toList())
                .isGreaterThanOrEqualTo(count));
        return deliveries.stream().map(Incoming::body).toList();
    }

    private static String brief(Incoming message) {
        return message.body().substring(0, Math.min(20, message.body().length()));
    }

    void awaitNoLag(Subscription subscription) {
        eventually(() -> assertThat(operator.call("GET", path(subscription)).number("lagMessages", -1))
                .as("lag")
                .isZero());
    }

    /** The messages of the case's topic, as the REST API lists them. */
    List<JsonObject> stored() throws Exception {
        return operator.call("GET", "topics/" + topic + "/messages?limit=200&body-max=64")
                .objects("items");
    }

    String describeTopic() throws Exception {
        return operator.text("topics/" + topic);
    }

    /** Runs a step whose rejection must not be mistaken for the scenario's outcome. */
    static void mustSucceed(ReceiveLoop.Step step) {
        assertThatCode(step::run).doesNotThrowAnyException();
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .dontCatchUncaughtExceptions() // which would be those of other cases
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .atMost(TIMEOUT)
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        open.forEach(ProtocolClient::closeInBackground);
    }
}

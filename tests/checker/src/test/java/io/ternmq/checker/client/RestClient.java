package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** The REST API. It stays with one node until a request fails. */
public final class RestClient implements AdminClient {
    private static final Duration LEASE = Duration.ofSeconds(5);

    private final Rest rest;
    private final List<String> hosts;
    private final AtomicInteger current;

    public RestClient(Rest rest, List<String> hosts, int firstHost) {
        this.rest = rest;
        this.hosts = hosts;
        this.current = new AtomicInteger(firstHost);
    }

    private JsonNode call(String method, String path, String body) throws IOException {
        int number = current.get();
        try {
            return rest.call(hosts.get(number % hosts.size()), method, path, body);
        } catch (IOException e) {
            if (!(e instanceof Rest.ErrorResponse response) || response.status() >= 500) {
                current.compareAndSet(number, number + 1);
            }
            throw e;
        }
    }

    /** Any 5xx leaves the outcome of an administrative change unknown. */
    private void administer(String method, String path, String body) throws IOException {
        try {
            call(method, path, body);
        } catch (Rest.ErrorResponse e) {
            throw e.status() >= 500 ? new IOException(e.getMessage()) : e;
        }
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.of(
                Field.ID, Field.KEY, Field.SECOND_KEY, Field.TAG, Field.REGION, Field.NOTE, Field.ORDERING_KEY);
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(Feature.CANCELLATION, Feature.MESSAGE_IDS, Feature.RETRIES);
    }

    @Override
    public Outcome outcomeOf(Throwable failure) {
        boolean isRejected = failure instanceof Rest.ErrorResponse response
                && response.status() != 500
                && !response.getMessage().contains("unknown-outcome")
                && !response.getMessage().contains("partly-done");
        boolean isUnsent = failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
        return isRejected || isUnsent ? Outcome.FAILED : Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) throws IOException {
        Map<String, Object> json = new HashMap<>(
                Map.of("body", message.body(), "keys", message.keys(), "properties", message.properties()));
        message.get(Field.ID).ifPresent(id -> json.put("id", id));
        message.get(Field.TAG).ifPresent(tag -> json.put("tag", tag));
        message.get(Field.ORDERING_KEY).ifPresent(key -> json.put("orderingKey", key));
        String query =
                message.delay().isZero() ? "" : "?delay=" + message.delay().toMillis() + "ms";
        JsonNode receipt = call("POST", "topics/" + message.topic() + "/messages" + query, Rest.json(json));
        return new Receipt(
                partition(receipt),
                receipt.path("offset").asLong(-1),
                receipt.path("handle").asText());
    }

    private static Map<Field, String> fieldsOf(JsonNode message) {
        return new ReceivedFields(name -> message.path("properties").path(name).asText(""))
                .keys(List.of(message.path("key").asText("").split(" ", -1)))
                .with(Field.TAG, message.path("tag").asText(""))
                .with(Field.ID, message.path("id").asText())
                .with(
                        Field.SENT_AT,
                        Instant.parse(message.path("sent").asText()).toEpochMilli())
                .build();
    }

    /** A list of messages names no broker if there is only one shard. */
    private static String partition(JsonNode message) {
        return message.path("broker").asText("broker-a") + "/"
                + message.path("partition").asInt();
    }

    @Override
    public Outcome cancel(String topic, String handle) throws IOException {
        administer(
                "DELETE", "timed-messages/" + URLEncoder.encode(handle, UTF_8).replace("+", "%20"), "");
        return Outcome.OK;
    }

    @Override
    public Duration lease() {
        return LEASE;
    }

    @Override
    public void subscribe(Subscriber subscriber) {
        String take = "groups/" + subscriber.group() + "/take?wait=1s&topic=" + subscriber.topic() + "&count="
                + (subscriber.isOrdered() ? 1 : 8) + "&lease=" + LEASE.toSeconds() + "s"
                + (subscriber.filter().containsKey(Field.TAG)
                        ? "&tag=" + subscriber.filter().get(Field.TAG)
                        : "");
        Loop.forever(subscriber.group(), () -> {
            long requestedMicros = Time.nowMicros();
            for (JsonNode item : call("POST", take, "").path("items")) {
                settle(subscriber, item, requestedMicros);
            }
        });
    }

    private void settle(Subscriber subscriber, JsonNode item, long requestedMicros) throws IOException {
        JsonNode message = item.path("message");
        var delivery = new Subscriber.Delivery(
                message.path("body").asText(),
                fieldsOf(message),
                partition(message),
                message.path("offset").asLong(),
                requestedMicros);
        String lease = "leases/" + item.path("lease").asText();
        switch (subscriber.handle(delivery)) {
            case OK -> subscriber.acknowledge(delivery, () -> call("POST", lease + "/acknowledge", ""));
            case FAILED -> call("POST", lease + "/give-back?delay=" + Subscriber.RETRY_DELAY.toMillis() + "ms", "");
            case UNKNOWN -> {}
        }
    }

    @Override
    public void createTopic(String topic, Map<String, String> attributes) throws IOException {
        administer("PUT", "topics/" + topic, Rest.json(Map.of("partitions", PARTITIONS, "attributes", attributes)));
    }

    public void setTotalPartitions(String topic, int total) throws IOException {
        administer("PUT", "topics/" + topic, Rest.json(Map.of("totalPartitions", total)));
    }

    @Override
    public void deleteTopic(String topic) throws IOException {
        administer("DELETE", "topics/" + topic, "");
    }

    @Override
    public void purge(String topic) throws IOException {
        administer("POST", "topics/" + topic + "/purge", "");
    }

    @Override
    public List<Stored> read(String topic) throws IOException {
        List<Stored> messages = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page =
                    getOrMissing("topics/" + topic + "/messages?order=oldest&limit=200&body-max=65536" + cursor);
            if (page.has("missing")) {
                throw new IOException("shards did not respond: " + page.get("missing"));
            }
            for (JsonNode message : page.path("items")) {
                messages.add(new Stored(
                        message.path("body").asText(),
                        partition(message),
                        message.path("offset").asLong(),
                        Instant.parse(message.path("stored").asText()).toEpochMilli(),
                        fieldsOf(message)));
            }
            cursor = page.has("next")
                    ? "&cursor=" + URLEncoder.encode(page.get("next").asText(), UTF_8)
                    : "";
        } while (!cursor.isEmpty());
        return messages;
    }

    private JsonNode getOrMissing(String path) throws IOException {
        try {
            return call("GET", path, "");
        } catch (Rest.ErrorResponse e) {
            if (e.status() != 404) {
                throw e;
            }
            return MissingNode.getInstance();
        }
    }

    @Override
    public void setAttempts(String group, int attempts) throws IOException {
        administer("PUT", "groups/" + group, Rest.json(Map.of("retriesMax", attempts - 1)));
    }

    @Override
    public int attempts(String group) throws IOException {
        JsonNode found = getOrMissing("groups/" + group);
        if (found.has("missing")) {
            throw new IOException("shards did not respond: " + found.get("missing"));
        }
        return found.findPath("retriesMax").asInt(-1) + 1;
    }

    /** Creates the user, or changes the given settings. */
    public void putUser(String user, Map<String, Object> settings) throws IOException {
        administer("PUT", "users/" + user, Rest.json(settings));
    }

    public void deleteUser(String user) throws IOException {
        administer("DELETE", "users/" + user, "");
    }
}

package io.ternmq.compatibility.contract;

import static io.ternmq.compatibility.contract.ContractCase.awaitBodies;
import static io.ternmq.compatibility.contract.ContractCase.consume;
import static io.ternmq.compatibility.contract.ContractCase.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.client.json.JsonObject;
import io.ternmq.compatibility.contract.ProtocolClient.Incoming;
import io.ternmq.compatibility.contract.ProtocolClient.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Delivery, ordering, retries, dead letters, delays and filters. Each scenario returns its outcome. */
final class DeliveryScenarios {
    private static final List<String> KEYS = List.of("ann", "bob", "cem", "dee", "eva", "fay");
    private static final int MESSAGES_PER_KEY = 4;

    /** More deliveries than any limit on attempts in these scenarios allows. */
    private static final int ENDLESS = 6;

    /** Not valid UTF-8. */
    private static final String BINARY = "\u0000\u00ff\u00c3 ";

    private DeliveryScenarios() {}

    static String fromEveryProtocol(ContractCase test) throws Exception {
        Subscription group = test.group();
        List<Incoming> deliveries = test.consume(group);
        for (Protocol sender : Protocol.values()) {
            test.sender(sender)
                    .send(test.message(BINARY + sender).withTag("paid").withRegion("Zürich"));
        }
        assertThat(awaitBodies(deliveries, Protocol.values().length))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Protocol.values())
                        .map(sender -> BINARY + sender)
                        .toList());
        assertThat(deliveries)
                .extracting(message -> message.topic() + " " + message.tag() + " " + message.region())
                .containsOnly(test.topic + " paid Zürich");
        test.awaitNoLag(group);
        return "intact and acknowledged";
    }

    static String backlog(ContractCase test) throws Exception {
        Subscription group = test.group();
        test.sender(Protocol.HTTP).send(test.message("before").withOrderingKey("ann"));
        List<Incoming> deliveries = test.consume(group);
        test.sender(Protocol.HTTP).send(test.message("after").withOrderingKey("ann"));
        eventually(() -> assertThat(deliveries).extracting(Incoming::body).contains("after"));
        test.awaitNoLag(group);
        return deliveries.size() == 2 ? "delivered" : "skipped";
    }

    static String fairKeys(ContractCase test) throws Exception {
        Subscription group = test.group();
        String keys = test.path(group) + "/fair-keys";
        test.operator.call(
                "PUT", test.path(group), "{'attributes': {'fair.header': 'region', 'fair.concurrency': '1'}}");
        test.operator.call("POST", keys, "{'key': 'Zürich', 'paused': true}");
        List<Incoming> deliveries = test.consume(group);
        for (String region : List.of("Zürich", "Zürich", "Zürich", "Bern", "Bern", "Bern")) {
            test.sender().send(test.message("job").withRegion(region));
        }
        eventually(() -> assertThat(deliveries)
                .filteredOn(message -> "Bern".equals(message.region()))
                .hasSize(3));
        String problem = test.protocol.groupOf(group) + " has fair keys";
        if (test.protocol == Protocol.REMOTING) { // its client pulls by offset
            awaitBodies(deliveries, 6);
            eventually(() -> assertThat(test.operator.text("problems")).contains(problem));
            return "ignored, and reported as a problem";
        }
        eventually(() -> assertThat(test.operator.call("GET", keys).objects("items"))
                .map(key -> key.text("key", "") + key.number("lagMessages", -1))
                .containsExactly("Zürich3"));
        assertThat(deliveries).hasSize(3);
        assertThat(test.operator.text("problems")).doesNotContain(problem);
        test.operator.call("POST", keys, "{'key': 'Zürich', 'reset': true}");
        assertThat(awaitBodies(deliveries, 6)).hasSize(6);
        test.awaitNoLag(group);
        return "a paused key waits alone";
    }

    static String twoGroups(ContractCase test) throws Exception {
        List<Incoming> first = test.consume(test.group("first", false, null, null));
        List<Incoming> second = test.consume(test.group("second", false, null, null));
        List<String> sent = IntStream.range(0, 12).mapToObj(Integer::toString).toList();
        for (String body : sent) {
            test.sender().send(test.message(body));
        }
        assertThat(awaitBodies(first, sent.size())).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(awaitBodies(second, sent.size())).containsExactlyInAnyOrderElementsOf(sent);
        return "each gets every message once";
    }

    static String ordering(ContractCase test) throws Exception {
        List<Incoming> deliveries = test.consume(test.group("group", true, null, null));
        sendByKey(test, List.of(test.protocol));
        return orderOf(awaitBodies(deliveries, KEYS.size() * MESSAGES_PER_KEY));
    }

    static String orderingAcrossFailure(ContractCase test) throws Exception {
        AtomicBoolean hasFailed = new AtomicBoolean();
        List<Incoming> handled = new CopyOnWriteArrayList<>();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        consume(test.newClient(), test.group("group", true, null, null), message -> {
            if (message.body().equals("bob 1") && !hasFailed.getAndSet(true)) {
                return false;
            }
            // A dropped MQTT connection can lose acknowledgements, so only the first success counts.
            return !seen.add(message.body()) || handled.add(message);
        });
        sendByKey(test, List.of(test.protocol));
        return orderOf(awaitBodies(handled, KEYS.size() * MESSAGES_PER_KEY));
    }

    static String orderingAcrossSenders(ContractCase test) throws Exception {
        sendByKey(test, List.of(test.protocol, Protocol.JAVA));
        long places = test.stored().stream()
                .map(message -> message.text("body", "").substring(0, 3) + placeOf(message))
                .distinct()
                .count();
        return places == KEYS.size() ? "one partition" : "several partitions";
    }

    static String spread(ContractCase test) throws Exception {
        for (int i = 0; i < 36; i++) {
            test.sender().send(test.message("any").withTag("tag-" + i));
        }
        long shards = test.stored().stream()
                .map(message -> message.text("broker", ""))
                .distinct()
                .count();
        return shards == test.deployment.shards() ? "use every shard" : "use " + shards;
    }

    private static String placeOf(JsonObject message) {
        return message.text("broker", "") + "/" + message.number("partition", -1);
    }

    private static void sendByKey(ContractCase test, List<Protocol> senders) throws Exception {
        for (int i = 0; i < MESSAGES_PER_KEY; i++) {
            for (String key : KEYS) {
                test.sender(senders.get(i % senders.size()))
                        .send(test.message(key + " " + i).withOrderingKey(key));
            }
        }
    }

    private static String orderOf(List<String> bodies) {
        for (String key : KEYS) {
            assertThat(bodies.stream().filter(body -> body.startsWith(key)))
                    .containsExactlyElementsOf(IntStream.range(0, MESSAGES_PER_KEY)
                            .mapToObj(i -> key + " " + i)
                            .toList());
        }
        return "in order";
    }

    static String retries(ContractCase test) throws Exception {
        Subscription group = test.group();
        AtomicInteger attempts = new AtomicInteger();
        List<Incoming> deliveries = consume(test.newClient(), group, message -> attempts.incrementAndGet() == 3);
        test.sender().send(test.message("flaky").withTag("paid"));
        awaitBodies(deliveries, 3);
        test.awaitNoLag(group);
        assertThat(deliveries)
                .extracting(message -> message.topic() + " " + message.tag() + " " + message.body())
                .containsOnly(test.topic + " paid flaky");
        assertThat(deadLetterCount(test, group)).isZero();
        return "attempts " + deliveries.stream().map(Incoming::attempt).toList();
    }

    static String deadLetter(ContractCase test) throws Exception {
        Subscription group = test.group();
        AtomicBoolean isFixed = new AtomicBoolean();
        List<Incoming> deliveries = consume(test.newClient(), group, message -> isFixed.get());
        test.sender().send(test.message("poison"));
        eventually(() -> assertThat(deadLetterCount(test, group) == 1 || deliveries.size() > ENDLESS)
                .as(() -> "a dead letter after " + deliveries.size() + " deliveries")
                .isTrue());
        if (deadLetterCount(test, group) == 0) {
            return "never";
        }
        JsonObject letter = test.operator
                .call("GET", test.path(group) + "/dead-letters")
                .objects("items")
                .get(0);
        assertThat(letter.text("originTopic", "")).isEqualTo(test.topic);
        assertThat(letter.object("message").text("body", "")).isEqualTo("poison");
        int attempts = deliveries.size();

        isFixed.set(true);
        test.operator.call("POST", test.path(group) + "/dead-letters/redrive", "{}");
        assertThat(awaitBodies(deliveries, attempts + 1)).containsOnly("poison");
        assertThat(deliveries.get(attempts).attempt())
                .isEqualTo(deliveries.get(0).attempt());
        return "after " + attempts + " attempts, and can be redriven";
    }

    /** An MQTT client cannot fail a message for good, so a Java client fails those of its group. */
    static String retriedDeadLetter(ContractCase test) throws Exception {
        for (boolean ordered : List.of(false, true)) {
            Subscription own = test.group("own-" + ordered, ordered, null, null);
            Subscription other = test.group("other-" + ordered, false, null, null);
            String body = "poison " + ordered;
            List<Incoming> others = test.consume(other);
            boolean isMqtt = test.protocol == Protocol.MQTT;
            ProtocolClient failing = test.newClient(isMqtt ? Protocol.JAVA : test.protocol, test.deployment.user());
            AtomicBoolean isFixed = new AtomicBoolean();
            List<Incoming> deliveries = new CopyOnWriteArrayList<>();
            Predicate<Incoming> handler =
                    message -> !message.body().startsWith(body) || (isFixed.get() && deliveries.add(message));
            failing.subscribe(new Subscription(test.topic, test.protocol.groupOf(own), ordered, null, null), handler);
            for (String key : KEYS) {
                test.sender().send(test.message(body + key).withTag("paid").withOrderingKey(key));
            }
            eventually(() -> assertThat(deadLetterCount(test, own)).isEqualTo(KEYS.size()));
            if (isMqtt) {
                failing.close();
                test.newClient().subscribe(own, handler);
            }
            isFixed.set(true);

            test.operator.call("POST", test.path(own) + "/dead-letters/retry", "{}");

            eventually(() -> assertThat(deliveries)
                    .extracting(message -> message.topic() + " " + message.tag() + " " + message.body())
                    .containsExactlyInAnyOrderElementsOf(KEYS.stream()
                            .map(key -> test.topic + " paid " + body + key)
                            .toList()));
            test.awaitNoLag(own);
            test.awaitNoLag(other);
            assertThat(others)
                    .filteredOn(message -> message.body().startsWith(body))
                    .hasSize(KEYS.size());
        }
        return test.stored().size() == 2 * KEYS.size() ? "reaches its own group only" : "is published";
    }

    private static long deadLetterCount(ContractCase test, Subscription group) throws Exception {
        return test.operator.call("GET", test.path(group)).number("deadLetters", -1);
    }

    static String sendDelayed(ContractCase test) throws Exception {
        return delayed(test, test.sender());
    }

    static String receiveDelayed(ContractCase test) throws Exception {
        return delayed(test, test.sender(Protocol.HTTP));
    }

    private static String delayed(ContractCase test, ProtocolClient sender) throws Exception {
        Duration delay = Duration.ofSeconds(2);
        List<Instant> arrivals = new CopyOnWriteArrayList<>();
        List<Incoming> deliveries = consume(test.newClient(), test.group(), message -> arrivals.add(Instant.now()));
        // Proves that the consumer is ready, so that it would receive the delayed message early if it could.
        sender.send(test.message("now"));
        awaitBodies(deliveries, 1);
        sender.send(test.message("tomorrow").withDelay(Duration.ofDays(1)));
        Instant due = Instant.ofEpochMilli(System.currentTimeMillis()).plus(delay);
        sender.send(test.message("soon").withDelay(delay));
        assertThat(awaitBodies(deliveries, 2)).containsExactly("now", "soon");
        assertThat(arrivals.get(1)).isAfterOrEqualTo(due);
        return "not early";
    }

    static String tagFilter(ContractCase test) throws Exception {
        return filtered(test, test.group("group", false, "paid", null));
    }

    static String sqlFilter(ContractCase test) throws Exception {
        return filtered(test, test.group("group", false, null, "region = 'north' AND TAGS = 'paid'"));
    }

    /** Each key gets an unwanted message first, so a broken filter delivers it no later than the wanted one. */
    private static String filtered(ContractCase test, Subscription group) throws Exception {
        List<Incoming> deliveries = test.consume(group);
        List<String> wanted = new ArrayList<>();
        ProtocolClient sender = test.sender(Protocol.HTTP);
        for (String key : KEYS) {
            sender.send(
                    test.message("unwanted").withTag("open").withRegion("south").withOrderingKey(key));
            sender.send(test.message(key).withTag("paid").withRegion("north").withOrderingKey(key));
            wanted.add(key);
        }
        assertThat(awaitBodies(deliveries, wanted.size())).containsExactlyInAnyOrderElementsOf(wanted);
        return "only matches";
    }

    static String invalidFilter(ContractCase test) throws Exception {
        test.newClient().receiveOnce(test.group("group", false, null, "region = = 'north'"));
        return "accepted";
    }
}

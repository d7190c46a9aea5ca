package io.ternmq.contract.model;

import static java.util.Map.entry;

import io.ternmq.DelayedQueue;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.contract.model.QueueModel.Outcome;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Creates the ledger's messages, with whatever the run's rows add to them, and recognizes them again. */
final class Items extends Part {

    static final List<String> TENANTS = List.of("", "acme", "b=c d", "大客户");
    static final String METERED_TENANT = "metered";
    static final String FAILING = "down-";
    static final String LANE = "v2";

    private final int keyCount = pick(List.of(1, 4, 40));
    private int count;

    Items(Run run) {
        super(run);
    }

    Item next() {
        return next(pick(run.topics));
    }

    Item next(String topic) {
        return next(topic, run.applies(Row.PRIORITY));
    }

    private Item next(String topic, boolean isUrgent) {
        Item item = blank(topic);
        boolean isStuck = !isUrgent && run.applies(Row.FAILING_KEYS);
        if (isUrgent) { // a key would select the partition
            item.message = item.message.priority(1);
        } else {
            item.key = key(isStuck);
            boolean needsOrderingKey = isStuck || run.has(Row.COMPACTED) || run.has(Row.PRIORITY);
            item.message = needsOrderingKey || !item.key.endsWith("1")
                    ? item.message.orderingGroup(item.key)
                    : item.message.key(item.key);
        }
        return add(withJavaFields(item), isStuck);
    }

    List<Item> several() {
        String topic = pick(run.topics);
        boolean isUrgent = run.applies(Row.PRIORITY); // a list has one priority
        return Stream.generate(() -> next(topic, isUrgent))
                .limit(1 + random.nextInt(16))
                .toList();
    }

    /** A job's own ordering key selects another partition than its job key, and so perhaps another shard. */
    Item job(String topic, String jobKey) {
        return job(topic, jobKey, orderingKeyOfJob(jobKey));
    }

    /** Returns the empty text for none. */
    String orderingKeyOfJob(String jobKey) {
        return run.has(Row.COMPACTED) || random.nextInt(3) == 0 ? key(jobKey.startsWith(FAILING)) : "";
    }

    Item job(String topic, String jobKey, String orderingKey) {
        Item item = blank(topic);
        boolean isStuck = jobKey.startsWith(FAILING);
        if (!orderingKey.isEmpty()) {
            item.key = orderingKey;
            item.message = item.message.orderingGroup(item.key);
        } else if (!run.has(Row.PRIORITY)) {
            item.key = "job " + jobKey;
        }
        item.message = item.message.id(item.name);
        return add(withJavaFields(item), isStuck);
    }

    /** Returns a message with only the fields that the protocol has. Kafka's keys have a hash of their own. */
    Item foreign(Row protocol) {
        Item item = blank(pick(run.topics));
        item.sender = User.SHOP;
        boolean isStuck = protocol != Row.MQTT && run.applies(Row.FAILING_KEYS);
        if (protocol == Row.HTTP) {
            item.key = key(isStuck);
            item.key += item.key.endsWith("1") ? "-http" : "";
            item.message = item.message.orderingGroup(item.key);
        } else if (protocol == Row.KAFKA && !run.has(Row.COMPACTED)) {
            item.key = run.has(Row.RESIZED) && !isStuck ? item.name : key(isStuck) + "-kafka";
            item.message = item.message.key(item.key);
        }
        return add(item, isStuck);
    }

    /** Returns small messages of one tenant. They share their ordering key, so that they are in one partition. */
    List<Item> backlog(String topic, String tenant, int size) {
        boolean isStuck = tenant.startsWith(FAILING);
        String key = isStuck ? FAILING + 0 : "k0";
        List<Item> items = new ArrayList<>();
        while (items.size() < size) {
            Item item = blank(topic);
            item.key = key;
            item.message = item.message.orderingGroup(key).body(bytes(16));
            setTenant(item, run.has(Row.FAIR) ? tenant : "");
            item.isStuck = isStuck;
            run.model.add(item);
            items.add(item);
        }
        return items;
    }

    /** Returns a message of a compacted topic that a later one may overwrite. */
    Item overwritten(String topic) {
        Item item = blank(topic);
        item.key = "state";
        item.message = item.message.key(item.key).orderingGroup(item.key);
        item.isOverwritten = true;
        run.model.add(item);
        return item;
    }

    private String key(boolean isStuck) {
        return isStuck ? FAILING + random.nextInt(3) : "k" + random.nextInt(keyCount);
    }

    /** The name has a random part, which compression leaves as it is, so that a link can find it in a request. */
    private Item blank(String topic) {
        var item = new Item("m" + count++ + '-' + Integer.toHexString(random.nextInt()), topic, pick(TAGS));
        item.sender = run.user();
        int size = run.applies(Row.LARGE) ? random.nextInt(40_000, 120_000) : random.nextInt(20, 3_000);
        item.message = item.message.body(bytes(size));
        if (run.has(Row.COMPACTED)) {
            item.message = item.message.key(item.name);
        }
        return item;
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private Item withJavaFields(Item item) {
        if (run.applies(Row.LANES)) {
            item.lane = LANE;
            item.message = item.message.lane(LANE);
        }
        if (run.applies(Row.EXPIRING)) {
            item.isExpired = random.nextBoolean();
            item.message = item.message.expireAt(
                    item.isExpired
                            ? Instant.EPOCH
                            : Instant.now().plus(900, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS));
        }
        if (run.applies(Row.BINARY)) {
            item.message = item.message.header("schema", BYTES);
            if (!run.has(Row.COMPACTED)) { // where they would overwrite or delete a key
                item.message = item.message.nullBody();
                item.message = item.message.orderingGroup().isPresent() ? item.message.binaryKey(BYTES) : item.message;
            }
        }
        return item;
    }

    private Item add(Item item, boolean isStuck) {
        item.isStuck = isStuck;
        if (run.has(Row.FAIR)) {
            setTenant(
                    item,
                    isStuck
                            ? FAILING + random.nextInt(3)
                            : run.applies(Row.RATE_LIMIT) ? METERED_TENANT : pick(TENANTS));
        }
        if (run.applies(Row.RETRIES) || (run.has(Row.FAILING_BATCHES) && random.nextInt(3) == 0)) {
            item.failures.addAll(pick(List.of(
                    List.of(Outcome.RETRY),
                    List.of(Outcome.RETRY),
                    List.of(Outcome.RETRY, Outcome.DEAD_LETTER),
                    List.of(Outcome.DEAD_LETTER, Outcome.DEAD_LETTER, Outcome.RETRY, Outcome.DEAD_LETTER))));
        }
        run.model.add(item);
        return item;
    }

    private static void setTenant(Item item, String tenant) {
        item.tenant = tenant;
        item.message = tenant.isEmpty()
                ? item.message
                : item.message.property("tenant", tenant).property("customer", tenant);
    }

    /** Returns the item of a received message, and checks its fields. Any thread may call it. */
    Item identify(ReceivedMessage message) {
        return identify(message, false);
    }

    Item identify(DelayedQueue.Entry entry) {
        return identify(entry.message(), entry.truncated());
    }

    private Item identify(ReceivedMessage message, boolean isTruncated) {
        String name = message.property("name").orElse(null);
        if (name == null) { // a handler's exception would only cause a retry
            run.model.check(Rule.COPIES_KEEP_FIELDS, false, "no name in " + message);
        }
        Item item = run.model.item(Objects.requireNonNull(name));
        Message sent = item.message;
        byte[] body = sent.isBodyNull() ? new byte[0] : (byte[]) sent.body();
        Map<String, Boolean> isKept = Map.ofEntries(
                entry("topic", message.topic().equals(sent.topic())),
                entry("tag", message.tag().equals(sent.tag())),
                entry("lane", message.lane().equals(sent.lane())),
                entry("priority", message.priority() == sent.priority()),
                entry(
                        "properties",
                        message.properties()
                                .entrySet()
                                .containsAll(sent.properties().entrySet())),
                entry("headers", message.headers().containsAll(sent.headers())),
                entry(
                        "body",
                        message.isBodyNull() == sent.isBodyNull()
                                && (isTruncated || Arrays.equals(message.body(), body))),
                entry(
                        "binary key",
                        sent.binaryKey().isEmpty()
                                || Arrays.equals(
                                        message.binaryKey().orElse(null),
                                        sent.binaryKey().get())),
                entry("id", sent.id().isEmpty() || sent.id().get().equals(message.id())),
                entry("keys", sent.keys().isEmpty() || message.keys().equals(sent.keys())),
                entry(
                        "ordering key",
                        sent.orderingGroup().isEmpty()
                                || message.orderingGroup().equals(sent.orderingGroup())),
                // A dead letter that is sent again loses its expiry.
                entry(
                        "expiry",
                        message.expiresAt().equals(sent.expireAt())
                                || (message.expiresAt().isEmpty() && item.hasFailed)));
        isKept.forEach((field, kept) -> {
            if (!kept) {
                run.model.check(
                        Rule.COPIES_KEEP_FIELDS, false, "the " + field + " of " + item + " changed: " + message);
            }
        });
        return item;
    }
}

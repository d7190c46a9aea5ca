package io.ternmq.client.route;

import io.ternmq.Partition;
import io.ternmq.client.json.JsonObject;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.partition.PartitionNumbers;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.SendRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The route of a topic. Immutable.
 *
 * @param readable sorted
 * @param writable sorted
 * @param brokers the addresses by broker name
 * @param cluster the first broker's cluster, or empty
 * @param assumed whether this is the expected route of a topic that the first send will auto-create
 * @param numbers the number of each partition in the whole topic, where it is known
 * @param offersAtomicLists whether the server stores a list atomically in several partitions
 * @param offersExpiry whether the server lets messages expire
 */
public record TopicRoute(
        List<Partition> readable,
        List<Partition> writable,
        Map<String, HostPort> brokers,
        String cluster,
        boolean assumed,
        Map<Partition, Integer> numbers,
        boolean offersAtomicLists,
        boolean offersExpiry) {

    private static final int READABLE = 4;
    private static final int WRITABLE = 2;
    private static final String PROXY_SUFFIX = "-2";
    /** The maximum number of partitions per broker of an auto-created topic. */
    private static final int ASSUMED_PARTITIONS_MAX = RouteCache.NEW_TOPIC_PARTITIONS;
    /** RocketMQ's broker id of a master; replicas are numbered from 1. */
    private static final String MASTER = "0";

    static final TopicRoute NONE = new TopicRoute(List.of(), List.of(), Map.of(), "", false, Map.of(), false, false);

    static TopicRoute read(String topic, JsonObject body) {
        Map<String, HostPort> masters = masters(body);
        List<Partition> readable = new ArrayList<>();
        List<Partition> writable = new ArrayList<>();
        Map<Partition, Integer> numbers = new HashMap<>();
        for (JsonObject queues : body.objects("queueDatas")) {
            String broker = queues.text("brokerName", "");
            long permission = queues.number("perm", 0);
            if (!masters.containsKey(broker) || isProxy(broker, queues, masters)) {
                continue;
            }
            numbers.putAll(readNumbers(topic, broker, queues, masters.size()));
            if ((permission & READABLE) != 0) {
                add(readable, topic, broker, queues.number("readQueueNums", 0));
            }
            if ((permission & WRITABLE) != 0) {
                add(writable, topic, broker, queues.number("writeQueueNums", 0));
            }
        }
        readable.sort(null);
        writable.sort(null);
        String cluster = body.objects("brokerDatas").stream()
                .map(broker -> broker.text("cluster", ""))
                .findFirst()
                .orElse("");
        return new TopicRoute(
                List.copyOf(readable),
                List.copyOf(writable),
                masters,
                cluster,
                false,
                Map.copyOf(numbers),
                body.text(SendRequest.ATOMIC_LISTS, "").equals("true"),
                body.text(MessageExpiry.ROUTE_FIELD, "").equals("true"));
    }

    /**
     * Returns whether a broker name is only an alias of another broker. For RocketMQ's clients, a TernMQ cluster lists
     * each shard under a second, write-only name. The queues under that name must not be counted as additional
     * partitions.
     */
    private static boolean isProxy(String broker, JsonObject queues, Map<String, HostPort> masters) {
        return broker.endsWith(PROXY_SUFFIX)
                && queues.number("perm", 0) == WRITABLE
                && queues.number("readQueueNums", 0) == 0
                && masters.containsKey(broker.substring(0, broker.length() - PROXY_SUFFIX.length()));
    }

    /** Returns the expected route of a topic that is auto-created from this template. */
    TopicRoute asTemplateOf(String topic) {
        List<Partition> partitions = writable.stream()
                .filter(partition -> partition.id() < ASSUMED_PARTITIONS_MAX)
                .map(partition -> new Partition(topic, partition.broker(), partition.id()))
                .toList();
        Map<Partition, Integer> expected = new HashMap<>();
        numbers.forEach(
                (partition, number) -> expected.put(new Partition(topic, partition.broker(), partition.id()), number));
        return new TopicRoute(
                List.of(), partitions, brokers, cluster, true, Map.copyOf(expected), offersAtomicLists, offersExpiry);
    }

    private static Map<String, HostPort> masters(JsonObject body) {
        Map<String, HostPort> masters = new LinkedHashMap<>();
        for (JsonObject broker : body.objects("brokerDatas")) {
            Optional<HostPort> address =
                    HostPort.parse(broker.object("brokerAddrs").text(MASTER, ""));
            address.ifPresent(known -> masters.put(broker.text("brokerName", ""), known));
        }
        return masters;
    }

    private static void add(List<Partition> partitions, String topic, String broker, long count) {
        for (int id = 0; id < count; id++) {
            partitions.add(new Partition(topic, broker, id));
        }
    }

    private static Map<Partition, Integer> readNumbers(
            String topic, String broker, JsonObject queues, int brokerCount) {
        String text = queues.text(PartitionNumbers.FIELD, "");
        if (text.isEmpty() && brokerCount > 1) {
            return Map.of();
        }
        String[] listed = text.split(",", -1);
        long count = text.isEmpty()
                ? Math.max(queues.number("readQueueNums", 0), queues.number("writeQueueNums", 0))
                : listed.length;
        Map<Partition, Integer> numbers = new HashMap<>();
        for (int id = 0; id < count; id++) {
            int number = text.isEmpty() ? id : Integer.parseInt(listed[id]);
            if (number >= 0) {
                numbers.put(new Partition(topic, broker, id), number);
            }
        }
        return Collections.unmodifiableMap(numbers);
    }
}

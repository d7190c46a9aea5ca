package io.ternmq.bench.throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;

/** A shop's JSON events of about 330 bytes, each with a key and two headers. They are the same in every run. */
final class OrderEvents {
    /** Events repeat after this many, which is too far apart to help compression. */
    private static final int DISTINCT_MAX = 100_000;

    private static final List<String> STATES = List.of("placed", "paid", "packed", "shipped");
    private static final List<String> CITIES = List.of("Hangzhou", "Lisbon", "Nairobi", "Quito");

    private final List<ProducerRecord<byte[], byte[]>> events = new ArrayList<>();

    OrderEvents(int count) {
        var random = new Random(1);
        HexFormat hex = HexFormat.of();
        for (int i = 0; i < Math.min(count, DISTINCT_MAX); i++) {
            String order = "order-" + random.nextInt(10_000_000);
            var event = new ProducerRecord<>(
                    "orders", order.getBytes(UTF_8), json(order, i, random).getBytes(UTF_8));
            String trace = "00-" + hex.toHexDigits(random.nextLong()) + hex.toHexDigits(random.nextLong()) + "-"
                    + hex.toHexDigits(random.nextLong()) + "-01";
            event.headers().add("__TypeId__", "shop.orders.OrderChanged".getBytes(UTF_8));
            event.headers().add("traceparent", trace.getBytes(UTF_8));
            events.add(event);
        }
    }

    private static String json(String order, int number, Random random) {
        return String.format(
                Locale.ROOT,
                """
                {"orderId":"%s","customerId":%d,"state":"%s","updatedAt":%d,"currency":"EUR",\
                "lines":[{"article":"book-%d","quantity":%d,"priceInCents":%d}],\
                "shippingAddress":{"city":"%s","street":"Station Road %d","postalCode":"%05d"},\
                "paymentMethod":"card","channel":"web","schemaVersion":3}""",
                order,
                random.nextInt(500_000),
                STATES.get(random.nextInt(STATES.size())),
                1_798_000_000_000L + number * 7L,
                random.nextInt(5_000),
                1 + random.nextInt(3),
                random.nextInt(9_000),
                CITIES.get(random.nextInt(CITIES.size())),
                random.nextInt(200),
                random.nextInt(100_000));
    }

    /** Returns the distinct events, for Kafka's client. */
    List<ProducerRecord<byte[], byte[]>> records(String topic) {
        return events.stream()
                .map(event -> new ProducerRecord<>(topic, null, event.key(), event.value(), event.headers()))
                .toList();
    }

    /** Returns the distinct events, for TernMQ's client. */
    List<Message> messages(String topic) {
        List<Message> messages = new ArrayList<>();
        for (ProducerRecord<byte[], byte[]> event : events) {
            Message message =
                    Message.to(topic).key(new String(event.key(), UTF_8)).body(event.value());
            for (Header header : event.headers()) {
                message = message.property(header.key(), new String(header.value(), UTF_8));
            }
            messages.add(message);
        }
        return messages;
    }

    boolean matches(int number, ConsumerRecord<byte[], byte[]> read) {
        ProducerRecord<byte[], byte[]> sent = events.get(number % events.size());
        return Arrays.equals(sent.key(), read.key())
                && Arrays.equals(sent.value(), read.value())
                && Arrays.equals(sent.headers().toArray(), read.headers().toArray());
    }
}

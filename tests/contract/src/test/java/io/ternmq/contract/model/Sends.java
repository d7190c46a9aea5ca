package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.BRIEFLY;
import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ProducerBuilder;
import io.ternmq.ReceivedMessage;
import io.ternmq.RequestFailedException;
import io.ternmq.RequestHandler;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Java API's sends of messages that are due at once. */
final class Sends extends Part {

    /** With this many messages in one partition, a fair key is parked. */
    private static final int BACKLOG_SIZE = 300;

    private final Items items;
    private final Calls calls;
    private final List<Set<String>> interruptedLists = new ArrayList<>();
    private boolean hasSentBacklog;
    private boolean hasSentBurst;

    Sends(Run run, Items items, Calls calls) {
        super(run);
        this.items = items;
        this.calls = calls;
    }

    /** The producer, and not the message, has the tag. */
    void send() {
        Item item = items.next();
        List<@Nullable SendReceipt> seen = new ArrayList<>();
        ProducerBuilder builder = run.sender()
                .producer()
                .timeout(run.sendTimeout())
                .attempts(run.sendAttempts())
                .intercept(new SendInterceptor() {
                    @Override
                    public Message beforeSend(Message message) {
                        return message.tag(item.tag);
                    }

                    @Override
                    public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
                        seen.add(receipt);
                    }
                });
        Producer producer = (item.lane.isEmpty() ? builder : builder.lane(item.lane)).open();
        var result = calls.publish(List.of(item), QueueModel.DIRECT, () -> producer.send(item.message.tag("none")));
        assertThat(seen).containsExactly(result.value().orElse(null));
    }

    void sendList() {
        sendList(items.several());
    }

    void sendList(List<Item> list) {
        calls.publish(list, QueueModel.DIRECT, () -> run.producer().send(messages(list)));
    }

    private static List<Message> messages(List<Item> list) {
        return list.stream().map(item -> item.message).toList();
    }

    void sendAsync() {
        Map<List<Item>, CompletableFuture<?>> sends = new LinkedHashMap<>();
        int rounds = hasSentBurst || random.nextBoolean() ? 2 : 20;
        hasSentBurst |= rounds > 2;
        for (; rounds > 0; rounds--) {
            for (Item item : items.several()) {
                calls.announce(List.of(item), QueueModel.DIRECT);
                sends.put(List.of(item), run.producer().sendAsync(item.message));
            }
            List<Item> list = items.several();
            calls.announce(list, QueueModel.DIRECT);
            sends.put(list, run.producer().sendAsync(messages(list)));
        }
        sends.forEach((list, sent) -> calls.record(list, calls.call(sent::join)));
    }

    void sendOneWay() {
        Item item = items.next();
        run.model.publish(item, QueueModel.UNORDERED);
        run.model.setUncertain(item, true);
        calls.call(() -> {
            run.producer().sendOneWay(item.message);
            return item;
        });
    }

    /** Sends one tenant's backlog, or those of many whose handlers fail. Without fair keys, these would block all. */
    void sendBacklog() {
        String topic = pick(run.topics);
        if (run.has(Row.FAIR) && run.has(Row.FAILING_KEYS) && !hasSentBacklog) {
            for (int i = pick(List.of(3, 30)); i > 0; i--) {
                sendList(items.backlog(topic, Items.FAILING + i, BACKLOG_SIZE));
                observe(BRIEFLY); // tenants fail one after the other
            }
        }
        sendList(items.backlog(
                topic,
                run.applies(Row.RATE_LIMIT) ? Items.METERED_TENANT : pick(Items.TENANTS),
                hasSentBacklog && random.nextInt(4) > 0 ? 40 : BACKLOG_SIZE));
        hasSentBacklog = true;
    }

    /** Gives compaction something to remove. */
    void overwrite() {
        String topic = pick(run.topics);
        sendList(Stream.generate(() -> items.overwritten(topic)).limit(12).toList());
    }

    /** Sends a message again with the same id, which a deduplicating topic must drop. */
    void sendTwice() {
        Item item = items.next();
        Message message = item.message.id(item.name);
        if (calls.publish(List.of(item), QueueModel.DIRECT, () -> run.producer().send(message))
                .value()
                .isPresent()) {
            calls.call(() -> run.producer().send(message));
        }
    }

    /** Starts a send whose result the sender will not live to see. */
    void beginList() {
        List<Item> list = items.several();
        calls.announce(list, QueueModel.UNORDERED);
        list.forEach(item -> run.model.setUncertain(item, true));
        if (!run.has(Row.SHARDED)) {
            interruptedLists.add(list.stream().map(item -> item.name).collect(Collectors.toSet()));
        }
        var _ = run.producer().sendAsync(messages(list));
    }

    void checkInterruptedLists(Set<String> stored) {
        assertThat(interruptedLists)
                .as("%s: a list is stored wholly or not at all", Rule.RESULTS_ARE_TRUE)
                .allMatch(list -> stored.containsAll(list) || Collections.disjoint(stored, list));
    }

    void request() {
        TernMQ mq = run.operator();
        String topic = "requests." + target.name;
        mq.admin().putTopic(topic, 1);
        RequestHandler doubling = request -> Integer.toString(2 * Integer.parseInt(request.text()));
        ConsumerBuilder responder = mq.consumer("responder-" + target.name);
        Subscription responding = (random.nextBoolean()
                        ? responder.answer(topic, doubling)
                        : responder.answer(topic, Filter.tags("sum"), doubling))
                .start();
        try (responding) {
            Message request = Message.to(topic).tag("sum");
            CompletableFuture<ReceivedMessage> failing = mq.requestAsync(request.body("none"), PATIENCE);
            assertThat(mq.request(request.body("21"), PATIENCE).text()).isEqualTo("42");
            assertThatThrownBy(failing::join).hasCauseInstanceOf(RequestFailedException.class);
        }
    }
}

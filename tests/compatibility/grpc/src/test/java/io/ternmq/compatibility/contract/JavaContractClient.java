package io.ternmq.compatibility.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Credentials;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.compatibility.ServerGroup.Endpoints;
import java.util.Map;
import java.util.function.Predicate;

/** The Java API on a {@code tern://} address. */
final class JavaContractClient implements ProtocolClient {
    private final TernMQ mq;
    private final Producer producer;

    JavaContractClient(Endpoints server, User user) {
        mq = TernMQ.at("tern://" + server.remoting())
                .credentials(new Credentials(user.name(), user.secret()))
                .set("request.timeout", REQUEST_TIMEOUT.toSeconds() + "s")
                .set("connect.timeout", REQUEST_TIMEOUT.toSeconds() + "s")
                .set("io.threads", "1")
                .open();
        producer = mq.producer().timeout(REQUEST_TIMEOUT).open();
    }

    @Override
    public void send(Outgoing outgoing) {
        Message message = Message.to(outgoing.topic()).body(outgoing.body());
        message = outgoing.tag() == null ? message : message.tag(outgoing.tag());
        for (Map.Entry<String, String> property : outgoing.properties().entrySet()) {
            message = message.property(property.getKey(), property.getValue());
        }
        message = outgoing.orderingKey() == null ? message : message.orderingGroup(outgoing.orderingKey());
        Message complete = outgoing.delay() == null ? message : message.delay(outgoing.delay());
        translated(() -> producer.send(complete));
    }

    @Override
    public void subscribe(Subscription subscription, Predicate<Incoming> handler) {
        ConsumerBuilder consumer = mq.consumer(subscription.group())
                .startAt(StartAt.EARLIEST)
                .invisible(LEASE)
                .retry(Retry.every(RETRY_DELAY))
                .on(subscription.topic(), filter(subscription), message -> {
                    if (!handler.test(incoming(message))) {
                        throw new IllegalStateException("the handler failed");
                    }
                });
        var _ = (subscription.ordered() ? consumer.ordered() : consumer).start();
    }

    @Override
    public void receiveOnce(Subscription subscription) {
        translated(() -> {
            try (Receiver receiver = mq.receiver(subscription.group(), subscription.topic())
                    .filter(filter(subscription))
                    .open()) {
                receiver.receive(1, LEASE, REQUEST_TIMEOUT);
            }
        });
    }

    @Override
    public void createTopic(String topic) {
        translated(() -> mq.admin().putTopic(topic, 2));
    }

    @Override
    public void deleteTopic(String topic) {
        translated(() -> mq.admin().deleteTopic(topic));
    }

    private static Filter filter(Subscription subscription) {
        if (subscription.sql() != null) {
            return Filter.sql(subscription.sql());
        }
        return subscription.tag() == null ? Filter.all() : Filter.tags(subscription.tag());
    }

    private static Incoming incoming(ReceivedMessage message) {
        return new Incoming(
                message.topic(),
                new String(message.body(), ISO_8859_1),
                message.tag().orElse(null),
                message.properties(),
                message.attempt());
    }

    private static void translated(Runnable request) {
        try {
            request.run();
        } catch (TernMQException | IllegalArgumentException e) {
            throw new Rejection(e.getClass().getSimpleName().replace("Exception", ""), e);
        }
    }

    @Override
    public void close() {
        mq.close();
    }
}

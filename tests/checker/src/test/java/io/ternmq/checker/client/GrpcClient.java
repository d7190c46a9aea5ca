package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/** RocketMQ's gRPC client for Java. */
public final class GrpcClient implements Client {
    private static final int PORT = 10_910;
    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final ClientServiceProvider PROVIDER = ClientServiceProvider.loadService();

    private final ClientConfiguration configuration;
    private final Transactions transactions;
    private final Producer producer;

    public GrpcClient(List<String> hosts, Optional<Login> login, List<String> topics, Transactions transactions)
            throws ClientException, IOException {
        this.transactions = transactions;
        var builder = ClientConfiguration.newBuilder()
                .setEndpoints(hosts.stream().map(host -> host + ":" + PORT).collect(Collectors.joining(";")))
                .enableSsl(false);
        login.ifPresent(
                who -> builder.setCredentialProvider(new StaticSessionCredentialsProvider(who.user(), who.secret())));
        configuration = builder.build();
        // The SDK never reopens a telemetry stream that breaks during its start. Only a first start takes seconds.
        start(topics).close();
        producer = start(topics);
    }

    private Producer start(List<String> topics) throws ClientException {
        return PROVIDER.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(topics.toArray(String[]::new))
                .setTransactionChecker(message -> transactions.check(text(message))
                        ? TransactionResolution.COMMIT
                        : TransactionResolution.ROLLBACK)
                .build();
    }

    private static String text(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.of(Field.KEY, Field.SECOND_KEY, Field.TAG, Field.REGION, Field.NOTE, Field.ORDERING_KEY);
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(Feature.TRANSACTIONS, Feature.RETRIES, Feature.FILTERS);
    }

    /** The client reports only the last of its attempts. */
    @Override
    public Outcome outcomeOf(Throwable failure) {
        return Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) throws ClientException {
        var _ = producer.send(message(message));
        return Receipt.EMPTY;
    }

    private static Message message(Outgoing outgoing) {
        MessageBuilder message = PROVIDER.newMessageBuilder()
                .setTopic(outgoing.topic())
                .setBody(outgoing.body().getBytes(UTF_8))
                .setKeys(outgoing.keys().toArray(String[]::new));
        outgoing.get(Field.TAG).ifPresent(message::setTag);
        outgoing.properties().forEach(message::addProperty);
        if (!outgoing.orderingKey().isEmpty()) {
            message.setMessageGroup(outgoing.orderingKey());
        }
        if (!outgoing.delay().isZero()) {
            message.setDeliveryTimestamp(
                    System.currentTimeMillis() + outgoing.delay().toMillis());
        }
        return message.build();
    }

    @Override
    public void transact(Outgoing message) throws ClientException {
        Transaction transaction = producer.beginTransaction();
        var _ = producer.send(message(message), transaction);
        switch (transactions.afterPrepare(message.body())) {
            case COMMIT -> transaction.commit();
            case ROLLBACK -> transaction.rollback();
            case LEAVE_TO_CHECKER -> {}
        }
    }

    @Override
    public Duration lease() {
        return LEASE;
    }

    @Override
    public void subscribe(Subscriber subscriber) throws ClientException {
        SimpleConsumer consumer = PROVIDER.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(subscriber.group())
                .setAwaitDuration(Duration.ofSeconds(1))
                .setSubscriptionExpressions(Map.of(
                        subscriber.topic(),
                        new FilterExpression(subscriber.filter().getOrDefault(Field.TAG, "*"))))
                .build();
        Loop.forever(subscriber.group(), () -> {
            long requestedMicros = Time.nowMicros();
            for (MessageView message : consumer.receive(8, LEASE)) {
                var delivery = new Subscriber.Delivery(text(message), fieldsOf(message), "", -1, requestedMicros);
                Outcome outcome = subscriber.handle(delivery);
                if (outcome == Outcome.OK) {
                    subscriber.acknowledge(delivery, () -> consumer.ack(message));
                } else if (outcome == Outcome.FAILED) {
                    consumer.changeInvisibleDuration(message, Subscriber.RETRY_DELAY);
                    if (subscriber.isOrdered()) {
                        return; // the rest of the batch must wait for the retry
                    }
                }
            }
        });
    }

    private static Map<Field, String> fieldsOf(MessageView message) {
        return new ReceivedFields(message.getProperties()::get)
                .keys(message.getKeys())
                .with(Field.TAG, message.getTag().orElse(null))
                .with(Field.ORDERING_KEY, message.getMessageGroup().orElse(null))
                .build();
    }
}

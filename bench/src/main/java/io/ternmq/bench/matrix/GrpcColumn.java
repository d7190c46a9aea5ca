package io.ternmq.bench.matrix;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * RocketMQ's gRPC client, with threads that send synchronously and a simple consumer. Topics have one partition, because
 * that consumer waits at each empty one.
 */
final class GrpcColumn implements Column {
    private static final ClientServiceProvider SDK = ClientServiceProvider.loadService();
    private static final Duration TIMEOUT = Duration.ofSeconds(Deliveries.SILENCE_SECONDS_MAX);
    private static final Duration SHORTEST_WAIT = Duration.ofSeconds(5);
    private static final Duration SHORTEST_LEASE = Duration.ofMillis(10);
    private static final int RECEIVE_COUNT = 32;

    private final RemotingColumn admin;
    private final boolean isPeer;
    private final ClientConfiguration configuration;
    private final Producer producer;
    private final Map<String, SimpleConsumer> consumers = new HashMap<>();

    /** @param admin creates the topics and groups, which gRPC cannot */
    GrpcColumn(String address, RemotingColumn admin, boolean isPeer) throws ClientException {
        this.admin = admin;
        this.isPeer = isPeer;
        configuration = ClientConfiguration.newBuilder()
                .setEndpoints(address)
                .enableSsl(false)
                .setRequestTimeout(TIMEOUT)
                .build();
        producer = SDK.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTransactionChecker(message -> TransactionResolution.COMMIT)
                .build();
    }

    @Override
    public Set<Row> rows() {
        Set<Row> rows = EnumSet.range(Row.PLAIN, Row.DELAYED);
        rows.addAll(Set.of(Row.FILTERED, Row.TRANSACTIONAL));
        rows.addAll(isPeer ? Set.of() : Set.of(Row.FAIR, Row.RETRIES, Row.DEAD_LETTERS));
        return rows;
    }

    @Override
    public long delayMs() {
        return admin.delayMs();
    }

    @Override
    public void create(Sample sample) throws Exception {
        admin.create(sample, 1);
        var filter = sample.row() == Row.FILTERED ? new FilterExpression(Sample.WANTED_TAG) : FilterExpression.SUB_ALL;
        SimpleConsumer consumer = SDK.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(sample.topic())
                .setSubscriptionExpressions(Map.of(sample.topic(), filter))
                .setAwaitDuration(SHORTEST_WAIT)
                .build();
        consumers.put(sample.topic(), consumer);
    }

    @Override
    public void send(Sample sample) throws Exception {
        sample.inParallel(number -> call(sample, number));
    }

    @Override
    public void call(Sample sample, int number) throws ClientException {
        MessageBuilder message =
                SDK.newMessageBuilder().setTopic(sample.topic()).setBody(sample.body(number));
        switch (sample.row()) {
            case ORDERED -> message.setMessageGroup(sample.key(number));
            case DELAYED -> message.setDeliveryTimestamp(System.currentTimeMillis() + sample.delayMs());
            case FAIR -> message.addProperty(Sample.TENANT, sample.key(number));
            case FILTERED -> message.setTag(sample.tag(number));
            default -> {}
        }
        if (sample.row() == Row.TRANSACTIONAL) {
            Transaction transaction = producer.beginTransaction();
            producer.send(message.build(), transaction);
            transaction.commit();
        } else {
            producer.send(message.build());
        }
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws Exception {
        SimpleConsumer consumer = Objects.requireNonNull(consumers.remove(sample.topic()));
        while (!deliveries.isOver()) {
            List<CompletableFuture<Void>> settled = new ArrayList<>();
            for (MessageView message : consumer.receive(RECEIVE_COUNT, TIMEOUT)) {
                byte[] body = new byte[message.getBody().remaining()];
                message.getBody().get(body);
                settled.add(
                        deliveries.handle(body)
                                ? consumer.ackAsync(message)
                                : consumer.changeInvisibleDurationAsync(message, SHORTEST_LEASE));
            }
            CompletableFuture.allOf(settled.toArray(CompletableFuture<?>[]::new))
                    .get();
        }
        return () -> {}; // closing a consumer takes seconds
    }
}

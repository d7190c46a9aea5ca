package io.ternmq.bench.load;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** RabbitMQ's client on a quorum queue, with asynchronous publisher confirms and manual acknowledgements. */
final class RabbitMqClient implements LoadClient {
    private static final int CONSUMERS = 4;
    /** The upper end of the range that RabbitMQ's manual advises for throughput. */
    private static final int PREFETCH = 300;

    private final ConnectionFactory factory = new ConnectionFactory();
    private final ConcurrentNavigableMap<Long, SendCompletion> unconfirmed = new ConcurrentSkipListMap<>();
    private final Channel publisher;
    private final String queue;

    RabbitMqClient(Options options, String queue) throws IOException, TimeoutException {
        this.queue = queue;
        URI address = URI.create("amqp://" + options.text("connect", "127.0.0.1:5672"));
        factory.setHost(address.getHost());
        factory.setPort(address.getPort());
        publisher = factory.newConnection().createChannel();
        publisher.queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
        publisher.confirmSelect();
        publisher.addConfirmListener(
                (tag, isCumulative) -> complete(tag, isCumulative, SendCompletion::onSuccess),
                (tag, isCumulative) ->
                        complete(tag, isCumulative, send -> send.onFailure(new IOException("basic.nack"))));
    }

    private void complete(long tag, boolean isCumulative, Consumer<SendCompletion> outcome) {
        var sends = unconfirmed.subMap(isCumulative ? 0 : tag, true, tag, true);
        sends.values().forEach(outcome);
        sends.clear();
    }

    @Override
    public synchronized void sendAsync(byte[] body, SendCompletion done) throws IOException {
        unconfirmed.put(publisher.getNextPublishSeqNo(), done);
        publisher.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
    }

    @Override
    public LoadConsumer consume(Options options, String topic, String group, Tally tally)
            throws IOException, TimeoutException {
        Connection connection = factory.newConnection(); // flow control of the publisher's would delay acknowledgements
        for (int i = 0; i < CONSUMERS; i++) {
            Channel channel = connection.createChannel();
            channel.basicQos(PREFETCH);
            channel.basicConsume(
                    queue,
                    false,
                    (_, delivery) -> {
                        tally.onReceived(delivery.getBody());
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    },
                    _ -> tally.onFailed(new IOException("RabbitMQ has cancelled a consumer"), 1));
        }
        return new LoadConsumer(tally);
    }
}

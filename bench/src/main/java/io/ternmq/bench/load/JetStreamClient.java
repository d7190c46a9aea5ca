package io.ternmq.bench.load;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.ternmq.bench.measure.Options;
import java.io.IOException;

/** The client of NATS on a JetStream work queue in files, with a pull consumer that acknowledges each message. */
final class JetStreamClient implements LoadClient {
    /** The default of 1,000 would make the consumer wait for its acknowledgements. */
    private static final int UNACKNOWLEDGED_MAX = 20_000;

    private final String url;
    private final String stream;
    private final JetStream publisher;

    JetStreamClient(Options options, String stream) throws IOException, InterruptedException, JetStreamApiException {
        this.url = "nats://" + options.text("connect", "127.0.0.1:4222");
        this.stream = stream;
        Connection connection = Nats.connect(url);
        connection
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name(stream)
                        .subjects(stream)
                        .storageType(StorageType.File)
                        .retentionPolicy(RetentionPolicy.WorkQueue)
                        .build());
        publisher = connection.jetStream();
    }

    @Override
    public void sendAsync(byte[] body, SendCompletion done) {
        done.follow(publisher.publishAsync(stream, body));
    }

    @Override
    public LoadConsumer consume(Options options, String topic, String group, Tally tally)
            throws IOException, InterruptedException, JetStreamApiException {
        var _ = Nats.connect(url)
                .getStreamContext(stream)
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable(group)
                        .ackPolicy(AckPolicy.Explicit)
                        .maxAckPending(UNACKNOWLEDGED_MAX)
                        .build())
                .consume(message -> {
                    tally.onReceived(message.getData());
                    message.ack();
                });
        return new LoadConsumer(tally);
    }
}

package io.ternmq.bench.load;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.Options;
import java.time.Duration;

/** TernMQ's own client. */
final class TernClient implements LoadClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final TernMQ mq;
    private final Producer producer;
    private final Message template;

    private TernClient(TernMQ mq, String topic) {
        this.mq = mq;
        this.producer = mq.producer().timeout(TIMEOUT).attempts(1).open();
        this.template = Message.to(topic);
    }

    static TernClient start(Options options, String topic) {
        String address = options.text("connect", "127.0.0.1:9876");
        TernMQ mq = address.startsWith("jdbc:")
                ? TernMQ.at("jdbc:").using(DatabasePool.open(address)).open()
                : TernMQ.at("tern://" + address).set("compression.type", "none").open();
        int queues = options.count("queues", 4);
        if (queues > 0) {
            mq.admin().putTopic(topic, queues);
        }
        return new TernClient(mq, topic);
    }

    @Override
    public void send(byte[] body) {
        var _ = producer.send(template.body(body));
    }

    @Override
    public void sendAsync(byte[] body, SendCompletion done) {
        done.follow(producer.sendAsync(template.body(body)));
    }

    @Override
    public LoadConsumer consume(Options options, String topic, String group, Tally tally) {
        Subscription _ = mq.consumer(group)
                .on(topic, message -> tally.onReceived(message.body()))
                .concurrency(options.count("consume-threads", LoadConsumer.THREADS))
                .start();
        return new LoadConsumer(tally);
    }
}

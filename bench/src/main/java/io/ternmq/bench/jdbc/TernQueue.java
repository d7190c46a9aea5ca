package io.ternmq.bench.jdbc;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/** TernMQ's database queue. Producers and consumers use separate engines, to simulate separate processes. */
final class TernQueue implements DatabaseQueue {

    private static final int SENDING = 4;
    private static final int CONSUMING = 2;
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(30);

    private final List<TernMQ> engines = new ArrayList<>();
    private final List<Producer> producers = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();
    private final String url;
    private final int bodyBytes;
    private final UnaryOperator<Message> shape;

    TernQueue(String url, int bodyBytes, UnaryOperator<Message> shape) {
        this.shape = shape;
        this.url = url;
        this.bodyBytes = bodyBytes;
        for (int i = 0; i < SENDING; i++) {
            producers.add(open().producer().timeout(SEND_TIMEOUT).open());
        }
    }

    private TernMQ open() {
        TernMQ mq = TernMQ.at(url).set("beat", "PT1S").open();
        engines.add(mq);
        return mq;
    }

    @Override
    public void consume(LongConsumer handler) {
        for (int i = 0; i < CONSUMING; i++) {
            open().consumer("bench")
                    .on(
                            "bench",
                            message -> handler.accept(
                                    ByteBuffer.wrap(message.body()).getLong()))
                    .start();
        }
    }

    private Message message(long sentNanos) {
        return shape.apply(Message.to("bench")
                .body(ByteBuffer.allocate(bodyBytes).putLong(sentNanos).array()));
    }

    private Producer next() {
        return producers.get(Math.floorMod(turn.getAndIncrement(), SENDING));
    }

    @Override
    public void send(long sentNanos) {
        next().send(message(sentNanos));
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(long sentNanos) {
        return next().sendAsync(message(sentNanos));
    }

    @Override
    public void close() {
        engines.forEach(TernMQ::close);
    }
}

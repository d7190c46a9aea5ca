package io.ternmq.bench.load;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * Sends messages one at a time to a cluster during a leader failover. Like an application, it relies on the client's
 * retries and sends again when those are exhausted. Prints the address of the {@code leader} once sends succeed
 * steadily. At the end, prints the longest gap between two acknowledgements.
 */
public final class FailoverLoad {
    private static final int STEADY_COUNT = 200;
    private static final int BODY_BYTES = 1_024;
    private static final int TIMEOUT_MS = 3_000;
    private static final int RETRIES = 2;
    private static final int PAUSE_MS = 5;
    private static final int SECONDS_AFTER = 3;

    private final Options options;
    private final PrintStream out;
    private long lastNanos;
    private long longestNanos;
    private long failures;

    /**
     * @param options {@code --connect}; {@code --seconds}: the time limit; {@code --routes-every-ms}: the route
     *     refresh interval
     */
    public FailoverLoad(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * Runs the load and prints the result.
     *
     * @return 0, or 3 if the cluster did not recover
     */
    @SuppressWarnings("deprecation") // the deprecated API is the client's only way to get the broker address
    public int run() throws MQClientException, InterruptedException {
        long limitMs = options.secondsAsMs("seconds", 120);
        int routesEveryMs = options.count("routes-every-ms", 1_000);
        TransactionMQProducer producer =
                Producers.connect(options.text("connect", "127.0.0.1:9876"), "bench_failover", created -> {
                    created.setPollNameServerInterval(routesEveryMs);
                    created.setSendMsgTimeout(TIMEOUT_MS);
                    created.setRetryTimesWhenSendFailed(RETRIES);
                });
        options.rejectUnknown();
        String topic = "bench_failover_" + System.currentTimeMillis();
        Producers.createTopic(producer, topic, 4);
        sendSteadily(producer, topic, TimeUnit.MILLISECONDS.toNanos(limitMs));
        String leader = producer.getDefaultMQProducerImpl().getMqClientFactory().findBrokerAddressInPublish("broker-a");
        print(new JsonLine().put("leader", String.valueOf(leader)));
        longestNanos = 0;
        long beginNanos = System.nanoTime();
        // runs until the cluster has recovered for a while, or the time limit is reached
        long quietNanos = TimeUnit.SECONDS.toNanos(SECONDS_AFTER);
        long limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMs);
        while (System.nanoTime() - beginNanos < limitNanos
                && (System.nanoTime() - beginNanos < 2 * quietNanos + longestNanos || isWaiting())) {
            send(producer, topic);
        }
        print(new JsonLine()
                .put("failover_s", Math.max(longestNanos, System.nanoTime() - lastNanos) / 1e9)
                .put("failures", failures));
        return isWaiting() ? 3 : 0;
    }

    private boolean isWaiting() {
        return System.nanoTime() - lastNanos > TimeUnit.SECONDS.toNanos(1);
    }

    private void sendSteadily(TransactionMQProducer producer, String topic, long limitNanos)
            throws MQClientException, InterruptedException {
        long endNanos = System.nanoTime() + limitNanos;
        lastNanos = System.nanoTime();
        for (int sent = 0; sent < STEADY_COUNT; ) {
            if (System.nanoTime() > endNanos) {
                throw new MQClientException("sends do not succeed steadily", null);
            }
            sent = send(producer, topic) ? sent + 1 : 0;
        }
    }

    private boolean send(TransactionMQProducer producer, String topic) throws InterruptedException {
        boolean isStored = false;
        try {
            isStored = producer.send(new Message(topic, new byte[BODY_BYTES])).getSendStatus() == SendStatus.SEND_OK;
        } catch (MQClientException | RemotingException | MQBrokerException | IllegalStateException notNow) {
            // Counted as a failure below; the caller sends again.
        }
        if (isStored) {
            long nowNanos = System.nanoTime();
            longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
            lastNanos = nowNanos;
        } else {
            failures++;
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        return isStored;
    }

    private void print(JsonLine line) {
        out.println(line);
        out.flush();
    }
}

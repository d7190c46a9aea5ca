package io.ternmq.bench.load;

import io.ternmq.bench.measure.Options;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A connected client under test. Thread-safe. */
interface LoadClient {

    /** Connects the client selected by {@code --client} and creates its topics. */
    static LoadClient start(Options options, String topic, String name) throws Exception {
        String client = options.text("client", "remoting");
        return switch (client) {
            case "remoting" -> Producers.start(options, topic, name);
            case "grpc" -> GrpcClient.start(options, topic, name);
            case "tern" -> TernClient.start(options, topic);
            case "rabbitmq" -> new RabbitMqClient(options, topic);
            case "nats" -> new JetStreamClient(options, topic);
            case "db-scheduler" -> new DbSchedulerClient(options, topic);
            case "jobrunr" -> new JobRunrClient(options);
            case "none" -> NoClient.start();
            default ->
                throw new IllegalArgumentException("--client: '" + client
                        + "' (expected: remoting, grpc, tern, rabbitmq, nats, db-scheduler, jobrunr or none)");
        };
    }

    default void send(byte[] body) throws Exception {
        var outcome = new CompletableFuture<Boolean>();
        sendAsync(body, new SendCompletion() {
            @Override
            public void onSuccess() {
                outcome.complete(true);
            }

            @Override
            public void onFailure(Throwable failure) {
                outcome.completeExceptionally(failure);
            }
        });
        outcome.get();
    }

    void sendAsync(byte[] body, SendCompletion done) throws Exception;

    /** Starts a consumer in a dedicated group that records arrivals in the tally. */
    LoadConsumer consume(Options options, String topic, String group, Tally tally) throws Exception;

    default void sendOneWay(byte[] body) throws Exception {
        throw notMeasured("one-way", "sync or async");
    }

    default void sendInTransaction(byte[] body) throws Exception {
        throw notMeasured("transaction", "sync or async");
    }

    default void sendBatch(List<byte[]> bodies) throws Exception {
        throw notMeasured("batch", "sync or async");
    }

    default void sendBatchAsync(List<byte[]> bodies, SendCompletion done) throws Exception {
        throw notMeasured("batch-async", "sync or async");
    }

    static IllegalArgumentException notMeasured(String mode, String expected) {
        return new IllegalArgumentException("--mode: '" + mode + "' (expected: " + expected + " with this client)");
    }
}

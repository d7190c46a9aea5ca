package io.ternmq.bench.load;

import io.ternmq.bench.measure.Options;
import java.util.List;

/** A connected client under test. Thread-safe. */
interface LoadClient {

    /** Connects the client selected by {@code --client} and creates its topics. */
    static LoadClient start(Options options, String topic, String name) throws Exception {
        String client = options.text("client", "remoting");
        return switch (client) {
            case "remoting" -> Producers.start(options, topic, name);
            case "grpc" -> GrpcClient.start(options, topic, name);
            case "tern" -> TernClient.start(options, topic);
            case "none" -> NoClient.start();
            default ->
                throw new IllegalArgumentException(
                        "--client: '" + client + "' (expected: remoting, grpc, tern or none)");
        };
    }

    void send(byte[] body) throws Exception;

    void sendAsync(byte[] body, SendCompletion done) throws Exception;

    /** Starts a consumer in a dedicated group that records arrivals in the tally. */
    LoadConsumer consume(Options options, String topic, String group, Tally tally) throws Exception;

    default void sendOneWay(byte[] body) throws Exception {
        throw notMeasured("one-way");
    }

    default void sendInTransaction(byte[] body) throws Exception {
        throw notMeasured("transaction");
    }

    default void sendBatch(List<byte[]> bodies) throws Exception {
        throw notMeasured("batch");
    }

    default void sendBatchAsync(List<byte[]> bodies, SendCompletion done) throws Exception {
        throw notMeasured("batch-async");
    }

    private static IllegalArgumentException notMeasured(String mode) {
        return new IllegalArgumentException("--mode: '" + mode + "' (expected: sync or async with this client)");
    }
}

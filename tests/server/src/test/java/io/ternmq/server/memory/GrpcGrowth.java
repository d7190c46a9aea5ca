package io.ternmq.server.memory;

import static io.ternmq.server.memory.Dimension.BUDGET;
import static io.ternmq.server.memory.Dimension.repeat;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What a client of RocketMQ's gRPC protocol can make grow, besides the stored state that it shares with remoting. */
final class GrpcGrowth {
    private static final int CALLS_PER_CONNECTION = 1_000;
    static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    static final List<Dimension> TRANSIENT = List.of(
            new Dimension("gRPC connections", "closed", server -> HttpGrowth.connections(server, "grpc", PREFACE)),
            new Dimension(
                    "gRPC telemetry streams",
                    BUDGET,
                    server -> calls(server, (stub, failure) -> telemetry(stub, failure, 1))),
            new Dimension(
                    "gRPC topics named by clients",
                    BUDGET,
                    server -> calls(server, (stub, failure) -> telemetry(stub, failure, 200))),
            new Dimension("gRPC waiting receives", BUDGET, server -> calls(server, GrpcGrowth::receive)));

    private GrpcGrowth() {}

    private interface Call {
        void start(MessagingServiceGrpc.MessagingServiceStub stub, CompletableFuture<String> failure);
    }

    private static String calls(SmallServer server, Call call) throws Exception {
        CompletableFuture<String> failure = new CompletableFuture<>();
        return repeat(round -> {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port("grpc"))
                    .usePlaintext()
                    .build();
            server.<AutoCloseable>closeLater(channel::shutdownNow);
            for (int i = 0; i < CALLS_PER_CONNECTION && !failure.isDone(); i++) {
                call.start(stub(channel, round + "-" + i), failure);
                if (i % 100 == 0) {
                    roundTrip(channel);
                }
            }
            return failure.getNow(null);
        });
    }

    private static MessagingServiceGrpc.MessagingServiceStub stub(ManagedChannel channel, String clientId) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), clientId);
        headers.put(Metadata.Key.of("user-data", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(2_000));
        return MessagingServiceGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void roundTrip(ManagedChannel channel) {
        CompletableFuture<String> end = new CompletableFuture<>();
        stub(channel, "heartbeat").heartbeat(HeartbeatRequest.getDefaultInstance(), new Ends<>(end));
        end.join();
    }

    private static void telemetry(
            MessagingServiceGrpc.MessagingServiceStub stub, CompletableFuture<String> failure, int topicCount) {
        Publishing.Builder publishing = Publishing.newBuilder();
        IntStream.range(0, topicCount)
                .forEach(i -> publishing.addTopics(Resource.newBuilder().setName("t" + i)));
        Settings.Builder settings =
                Settings.newBuilder().setClientType(ClientType.PRODUCER).setPublishing(publishing);
        stub.telemetry(new Ends<>(failure))
                .onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
    }

    private static void receive(MessagingServiceGrpc.MessagingServiceStub stub, CompletableFuture<String> failure) {
        com.google.protobuf.Duration minute =
                com.google.protobuf.Duration.newBuilder().setSeconds(60).build();
        ReceiveMessageRequest request = ReceiveMessageRequest.newBuilder()
                .setGroup(Resource.newBuilder().setName(GrowthTest.PROBE))
                .setMessageQueue(
                        MessageQueue.newBuilder().setTopic(Resource.newBuilder().setName(GrowthTest.EMPTY)))
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("*"))
                .setBatchSize(1)
                .setInvisibleDuration(minute)
                .setLongPollingTimeout(minute)
                .build();
        stub.receiveMessage(request, new Ends<>(failure));
    }

    /** Completes the future when the call ends, with its error or all of its responses: a status need not come last. */
    private static final class Ends<T> implements StreamObserver<T> {
        private final CompletableFuture<String> end;
        private final StringBuilder responses = new StringBuilder();

        Ends(CompletableFuture<String> end) {
            this.end = end;
        }

        @Override
        public void onNext(T response) {
            responses.append(response);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(failure.toString());
        }

        @Override
        public void onCompleted() {
            end.complete(responses.toString());
        }
    }
}

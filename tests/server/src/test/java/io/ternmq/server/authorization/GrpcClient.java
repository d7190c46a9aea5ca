package io.ternmq.server.authorization;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.ternmq.Credentials;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signed gRPC calls on one connection, through the generated stub. */
final class GrpcClient implements AutoCloseable {
    private static final String DATE_TIME = "20270101T000000Z";

    private final ManagedChannel channel;
    private final Metadata headers = new Metadata();

    GrpcClient(SecuredServer server, Credentials user) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(user.secretKey().getBytes(UTF_8), "HmacSHA1"));
        String signature = HexFormat.of().formatHex(mac.doFinal(DATE_TIME.getBytes(UTF_8)));
        header("x-mq-client-id", user.accessKey());
        header("x-mq-date-time", DATE_TIME);
        header(
                "authorization",
                "MQv2-HMAC-SHA1 Credential=" + user.accessKey() + ", SignedHeaders=x-mq-date-time, Signature="
                        + signature);
        channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", server.fixture.server().grpcPort())
                .usePlaintext()
                .build();
        roundTrip(); // calls that wait for the connection may be reordered
    }

    private void header(String name, String value) {
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    }

    MessagingServiceGrpc.MessagingServiceStub stub() {
        return MessagingServiceGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(SecuredServer.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Sends one request to a method of any kind, and returns the responses. */
    <Q, R> String call(MethodDescriptor<Q, R> method, Q request) {
        var responses = new Responses<R>();
        ClientCalls.asyncServerStreamingCall(
                stub().getChannel().newCall(method, stub().getCallOptions()), request, responses);
        return responses
                .end
                .exceptionally(failure -> responses.text() + failure)
                .join();
    }

    /** Returns once the server has dispatched all earlier calls. */
    void roundTrip() {
        heartbeat();
    }

    String heartbeat() {
        var responses = new Responses<HeartbeatResponse>();
        stub().heartbeat(HeartbeatRequest.getDefaultInstance(), responses);
        return responses.end.join();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** Collects a call's responses as text. */
    static final class Responses<T> implements StreamObserver<T> {
        private final List<String> texts = new CopyOnWriteArrayList<>();
        final CompletableFuture<String> end = new CompletableFuture<>();

        String text() {
            return String.join("", texts);
        }

        @Override
        public void onNext(T response) {
            texts.add(response.toString().replaceAll("FORBIDDEN|UNAUTHORIZED", Transport.REJECTED));
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            end.complete(text());
        }
    }
}

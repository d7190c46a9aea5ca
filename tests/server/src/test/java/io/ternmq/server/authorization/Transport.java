package io.ternmq.server.authorization;

import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import com.google.protobuf.Duration;
import io.ternmq.InvalidRequestException;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The requests by which a consumer group receives. */
enum Transport {
    REMOTING_PULL,
    REMOTING_POP,
    GRPC_PULL,
    GRPC_RECEIVE,
    HTTP_TAKE,
    JAVA_RECEIVER;

    /** Stands for each protocol's error for a missing login or right. */
    static final String REJECTED = "rejected";

    private static final int WAIT_S = 25;
    private static final FilterExpression ALL = FilterExpression.newBuilder()
            .setType(FilterType.TAG)
            .setExpression("*")
            .build();

    boolean isByOffset() {
        return this == REMOTING_PULL || this == GRPC_PULL;
    }

    /**
     * Connects as the scene's user.
     *
     * @return starts a long poll for the topic's next message. It returns the pending response once the server has
     *     answered or parked the request
     */
    Supplier<CompletableFuture<String>> connect(Scene scene, String topic) throws GeneralSecurityException {
        long offset = scene.server.adminRemoting.number(RequestCode.GET_MAX_OFFSET, topic, scene.group, "offset");
        Supplier<CompletableFuture<String>> request = switch (this) {
            case REMOTING_PULL, REMOTING_POP -> remoting(scene, topic, offset);
            case GRPC_PULL -> grpcPull(scene, topic, offset);
            case GRPC_RECEIVE -> grpcReceive(scene, topic);
            case HTTP_TAKE -> http(scene, topic, scene.newToken().path("token").asText());
            case JAVA_RECEIVER -> receiver(scene, topic);
        };
        return () -> {
            CompletableFuture<String> response = request.get();
            SecuredServer.await().until(() -> isByOffset() || response.isDone() || isParked(scene, topic));
            return response;
        };
    }

    static boolean isParked(Scene scene, String topic) {
        return isParked(scene, topic, scene.group);
    }

    static boolean isParked(Scene scene, String topic, String group) {
        return scene.server.adminRemoting.number(RequestCode.POLLING_INFO, topic, group, "pollingNum") > 0;
    }

    private Supplier<CompletableFuture<String>> remoting(Scene scene, String topic, long offset) {
        RemotingClient client = scene.closeLater(new RemotingClient(scene.server, scene.user));
        return () -> {
            CompletableFuture<String> response = client.start(
                    this == REMOTING_POP
                            ? RemotingClient.call(RequestCode.POP_MESSAGE, topic, scene.group)
                                    .field("maxMsgNums", 1)
                                    .field("invisibleTime", 60_000)
                                    .field("pollTime", WAIT_S * 1_000)
                            : RemotingClient.call(RequestCode.PULL_MESSAGE, topic, scene.group)
                                    .field("queueOffset", offset)
                                    .field("maxMsgNums", 1)
                                    .field("sysFlag", PullRequest.FLAG_SUSPEND | PullRequest.FLAG_SUBSCRIPTION)
                                    .field("commitOffset", 0)
                                    .field("suspendTimeoutMillis", WAIT_S * 1_000)
                                    .field("subscription", "*")
                                    .field("subVersion", 0));
            client.roundTrip();
            return response;
        };
    }

    private static Supplier<CompletableFuture<String>> grpcPull(Scene scene, String topic, long offset)
            throws GeneralSecurityException {
        GrpcClient client = scene.closeLater(new GrpcClient(scene.server, scene.user));
        PullMessageRequest request = PullMessageRequest.newBuilder()
                .setGroup(Resource.newBuilder().setName(scene.group))
                .setMessageQueue(queue(topic))
                .setFilterExpression(ALL)
                .setOffset(offset)
                .setBatchSize(1)
                .setLongPollingTimeout(Duration.newBuilder().setSeconds(WAIT_S))
                .build();
        return () -> {
            var responses = new GrpcClient.Responses<PullMessageResponse>();
            client.stub().pullMessage(request, responses);
            client.roundTrip();
            return responses.end;
        };
    }

    private static Supplier<CompletableFuture<String>> grpcReceive(Scene scene, String topic)
            throws GeneralSecurityException {
        GrpcClient client = scene.closeLater(new GrpcClient(scene.server, scene.user));
        ReceiveMessageRequest request = ReceiveMessageRequest.newBuilder()
                .setGroup(Resource.newBuilder().setName(scene.group))
                .setMessageQueue(queue(topic))
                .setFilterExpression(ALL)
                .setBatchSize(1)
                .setInvisibleDuration(Duration.newBuilder().setSeconds(60))
                .setLongPollingTimeout(Duration.newBuilder().setSeconds(WAIT_S))
                .build();
        return () -> {
            var responses = new GrpcClient.Responses<ReceiveMessageResponse>();
            client.stub().receiveMessage(request, responses);
            return responses.end;
        };
    }

    private static MessageQueue queue(String topic) {
        return MessageQueue.newBuilder()
                .setTopic(Resource.newBuilder().setName(topic))
                .build();
    }

    static Supplier<CompletableFuture<String>> http(Scene scene, String topic, String token) {
        var request = scene.server
                .request("POST", "/groups/" + scene.group + "/take?wait=" + WAIT_S + "s&topic=" + topic, "")
                .header("Authorization", "Bearer " + token)
                .build();
        return () -> scene.server
                .userHttp
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response ->
                        response.statusCode() == 401 || response.statusCode() == 403 ? REJECTED : response.body());
    }

    private static Supplier<CompletableFuture<String>> receiver(Scene scene, String topic) {
        TernMQ client = scene.closeLater(scene.server.client(scene.user));
        Receiver receiver;
        try {
            receiver = client.receiver(scene.group, topic)
                    .startAt(StartAt.EARLIEST)
                    .open();
        } catch (InvalidRequestException failure) {
            return () -> CompletableFuture.completedFuture(describe(failure));
        }
        return () -> receiver.receiveAsync(1, java.time.Duration.ofMinutes(1), java.time.Duration.ofSeconds(WAIT_S))
                .handle((leases, failure) -> failure == null
                        ? leases.stream()
                                .map(lease -> lease.message().text())
                                .toList()
                                .toString()
                        : describe(failure));
    }

    private static String describe(Throwable failure) {
        return failure.toString().contains("(code " + ResponseCode.NO_PERMISSION + ")") ? REJECTED : failure.toString();
    }
}

package io.ternmq.server.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.Resource;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.ternmq.protocol.remoting.RequestCode;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CyclicBarrier;

/** A consumer of one large message. Most discard its bytes, so that hundreds of them fit into a test's heap. */
enum FanOutConsumer {
    MQTT(-4, 600) {
        // Does not reconnect, because a subscriber that reads must stay connected.
        @Override
        void receive(int port, String name, CyclicBarrier start) throws Exception {
            try (var device = MqttSocket.connected(port, name, MqttSocket.NONE)) {
                start.await();
                device.subscribe(1, List.of(RETAINED_TOPIC)).flush();
                start.await();
                assertThat(device.read().rejection()).isNull();
                assertThat(device.skip()).isGreaterThan(RETAINED_BYTES);
            }
        }
    },
    REMOTING(0, 40),
    REMOTING_GATEWAY(2, 40),
    GRPC(-1, 15),
    GRPC_GATEWAY(3, 15),
    KAFKA(-5, 40),
    KAFKA_GATEWAY(5, 40),
    REST(-3, 30);

    static final String TOPIC = "catalog";
    static final String RETAINED_TOPIC = "firmware/latest";

    /** More than a socket's send buffer takes. */
    static final int BODY_BYTES = 4_000_000;

    static final int RETAINED_BYTES = 500_000;

    private static final int WAIT_MS = 5_000;

    private final int portDistance;
    private final int count;

    FanOutConsumer(int portDistance, int count) {
        this.portDistance = portDistance;
        this.count = count;
    }

    int port(int brokerPort) {
        return brokerPort + portDistance;
    }

    int count() {
        return count;
    }

    /** Repeats the request until it has the message, as client libraries do. */
    void receive(int port, String name, CyclicBarrier start) throws Exception {
        start.await();
        start.await();
        for (long bytes = 0; bytes < BODY_BYTES && !Thread.currentThread().isInterrupted(); ) {
            try {
                bytes = switch (this) {
                    case KAFKA, KAFKA_GATEWAY -> fetch(port);
                    case REST -> take(port, name);
                    case GRPC, GRPC_GATEWAY -> pullByGrpc(port, name);
                    default -> pull(port, name);
                };
            } catch (IOException | StatusRuntimeException disconnected) {
                // On a busy machine, a consumer can be slow enough to count as stalled.
            }
        }
    }

    private static long pull(int port, String group) throws IOException {
        try (var client = new RemotingSocket(port)) {
            Object[] fields = ("consumerGroup " + group + " topic " + TOPIC + " queueId 0 queueOffset 0 maxMsgNums 1"
                            + " sysFlag 6 commitOffset 0 subscription * subVersion 0 suspendTimeoutMillis " + WAIT_MS)
                    .split(" ");
            return client.send(RequestCode.PULL_MESSAGE, "", fields).read().bodyBytes();
        }
    }

    private static long pullByGrpc(int port, String group) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), group);
        PullMessageRequest request = PullMessageRequest.newBuilder()
                .setGroup(Resource.newBuilder().setName(group))
                .setMessageQueue(
                        MessageQueue.newBuilder().setTopic(Resource.newBuilder().setName(TOPIC)))
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("*"))
                .setBatchSize(1)
                .setLongPollingTimeout(com.google.protobuf.Duration.newBuilder().setSeconds(WAIT_MS / 1_000))
                .build();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(64 * 1024)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            long bytes = 0;
            for (var responses = MessagingServiceGrpc.newBlockingStub(channel).pullMessage(request);
                    responses.hasNext(); ) {
                bytes += responses.next().getSerializedSize();
            }
            return bytes;
        } finally {
            channel.shutdownNow();
        }
    }

    static long fetch(int port) throws IOException {
        var request = new ByteArrayOutputStream();
        var fields = new DataOutputStream(request);
        fields.writeShort(1); // Fetch
        fields.writeShort(4); // version
        fields.writeInt(0); // correlation id
        fields.writeUTF("fan-out");
        fields.writeInt(-1); // replica id
        fields.writeInt(WAIT_MS);
        fields.writeInt(1); // minimum bytes
        fields.writeInt(BODY_BYTES);
        fields.writeByte(0); // isolation level
        fields.writeInt(1); // topics
        fields.writeUTF(TOPIC);
        fields.writeInt(1); // partitions
        fields.writeInt(0);
        fields.writeLong(0); // offset
        fields.writeInt(BODY_BYTES);
        try (Socket socket = connect(port)) {
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.size());
            request.writeTo(out);
            var in = new DataInputStream(socket.getInputStream());
            int bytes = in.readInt();
            in.skipNBytes(bytes);
            return bytes;
        }
    }

    private static long take(int port, String group) throws IOException {
        String request = "POST /api/v1/groups/" + group + "/take?topic=" + TOPIC + "&wait=" + WAIT_MS
                + "ms HTTP/1.1\r\n" + "Host: localhost\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
        try (Socket socket = connect(port)) {
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    private static Socket connect(int port) throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(128 * 1024);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }
}

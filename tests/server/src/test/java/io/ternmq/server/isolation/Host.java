package io.ternmq.server.isolation;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.ternmq.server.memory.MqttSocket;
import io.ternmq.server.memory.RemotingSocket;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A machine with its own loopback address, and its connections to one node. Closing it closes them all. */
final class Host implements Closeable {
    private static final int TIMEOUT_MS = 60_000;

    /** Small and fixed, so that what a client does not read stays in the server. */
    private static final int RECEIVE_BUFFER_BYTES = 64 * 1024;

    private final String address;
    private final Ports node;
    private final Queue<Closeable> connections = new ConcurrentLinkedQueue<>();

    Host(String address, Ports node) {
        this.address = address;
        this.node = node;
    }

    String address() {
        return address;
    }

    Ports node() {
        return node;
    }

    private Socket unconnected() throws IOException {
        var socket = new Socket();
        connections.add(socket);
        socket.bind(new InetSocketAddress(address, 0));
        return socket;
    }

    Socket socket(int port) throws IOException {
        Socket socket = unconnected();
        socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    RemotingSocket remoting() throws IOException {
        return new RemotingSocket(socket(node.remoting()));
    }

    KafkaSocket kafka(String clientId) throws IOException {
        return new KafkaSocket(socket(node.kafka()), clientId);
    }

    HttpSocket http() throws IOException {
        return new HttpSocket(socket(node.http()));
    }

    MqttSocket mqtt() throws IOException {
        return new MqttSocket(unconnected(), node.mqtt());
    }

    ManagedChannel grpc(String clientId) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), clientId);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", node.grpc())
                .usePlaintext()
                .flowControlWindow(RECEIVE_BUFFER_BYTES)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress server, Attributes attributes) {
                        return new InetSocketAddress(address, 0);
                    }
                })
                .build();
        connections.add(channel::shutdownNow);
        return channel;
    }

    @Override
    public void close() throws IOException {
        for (Closeable connection = connections.poll(); connection != null; connection = connections.poll()) {
            connection.close();
        }
    }
}

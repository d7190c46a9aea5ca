package io.ternmq.cluster.rpc;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.protocol.net.HostResolver;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking connection to another node's Raft port, with a length before each message. It begins with a greeting in
 * plain text, by which the {@link PeerPort} tells it from gRPC. One thread reads; any thread may write or close.
 */
public final class PeerSocket implements AutoCloseable {
    /** The limit of a message, here and in gRPC. */
    public static final int MESSAGE_BYTES_MAX = 15 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PeerSocket.class);

    // Long enough that a node without these connections sees at once that they are neither HTTP/2 nor TLS.
    private static final byte[] PLAIN_GREETING = "TERN/1 PLAIN".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TLS_GREETING = "TERN/1 TLS  ".getBytes(StandardCharsets.US_ASCII);
    static final int FIRST_BYTE = PLAIN_GREETING[0];

    private static final int ACCEPTED = 'Y';
    private static final int REFUSED = 'N';
    private static final int BUFFER_BYTES = 32 << 10;

    /** Closing this one never waits for a blocked write, as closing its TLS socket would. */
    private final Socket raw;

    private final DataInputStream in;
    private final DataOutputStream out;
    private final int unblockedBytes;

    private PeerSocket(Socket raw, Socket secured) throws IOException {
        this.raw = raw;
        this.in = new DataInputStream(new BufferedInputStream(secured.getInputStream(), BUFFER_BYTES));
        this.out = new DataOutputStream(new BufferedOutputStream(secured.getOutputStream(), BUFFER_BYTES));
        this.unblockedBytes = Math.min(BUFFER_BYTES, raw.getSendBufferSize() / 2);
    }

    /**
     * Connects to a node. An interrupt ends this call, and any later read or write.
     *
     * @param identity the local TLS identity; null without inter-node TLS
     * @param timeoutMs how long connecting, and each later read, may wait
     * @return null if the node speaks only gRPC, as version 0.6 does
     */
    public static @Nullable PeerSocket connect(NodeAddress node, @Nullable NodeIdentity identity, int timeoutMs)
            throws IOException {
        NodeAddress peer = node.peerAddress();
        NodeIdentity tls = identity != null && identity.connectsWithTls() ? identity : null;
        Socket raw = open(peer, timeoutMs);
        PeerSocket connected = null;
        try {
            configure(raw, timeoutMs);
            int response = greet(raw, tls == null ? PLAIN_GREETING : TLS_GREETING);
            if (response == REFUSED) {
                throw new IOException(node + " refuses connections " + (tls == null ? "without" : "with") + " TLS");
            }
            if (response == ACCEPTED) {
                connected = new PeerSocket(raw, tls == null ? raw : secureAsClient(raw, peer, tls));
            }
            return connected;
        } finally {
            if (connected == null) {
                raw.close();
            }
        }
    }

    private static Socket open(NodeAddress peer, int timeoutMs) throws IOException {
        InetAddress first = HostResolver.SERVER.address(peer.host());
        List<InetAddress> known = HostResolver.SERVER.known(peer.host());
        IOException failure = new UnknownHostException(peer.host());
        for (InetAddress address : known.isEmpty() ? List.of(first) : known) {
            Socket socket = SocketChannel.open().socket();
            try {
                socket.connect(new InetSocketAddress(address, peer.port()), timeoutMs);
                return socket;
            } catch (IOException e) {
                socket.close();
                failure = e;
            }
        }
        throw failure;
    }

    private static void configure(Socket socket, int timeoutMs) throws SocketException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(timeoutMs);
    }

    /** Returns the first byte of the response, or -1 if the node has closed the connection instead. */
    private static int greet(Socket socket, byte[] greeting) throws IOException {
        socket.getOutputStream().write(greeting);
        try {
            return socket.getInputStream().read();
        } catch (SocketException reset) {
            return -1;
        }
    }

    private static Socket secureAsClient(Socket raw, NodeAddress peer, NodeIdentity identity) throws IOException {
        var socket = (SSLSocket) identity.newSocketFactory().createSocket(raw, peer.host(), peer.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /**
     * Reads the greeting after its first byte, and authenticates the peer as gRPC would. The caller closes the socket
     * if this throws.
     */
    static PeerSocket accept(Socket raw, @Nullable NodeIdentity identity, int timeoutMs) throws IOException {
        configure(raw, timeoutMs);
        byte[] greeting = PLAIN_GREETING.clone();
        new DataInputStream(raw.getInputStream()).readFully(greeting, 1, greeting.length - 1);
        if (Arrays.equals(greeting, TLS_GREETING) && identity != null) {
            raw.getOutputStream().write(ACCEPTED);
            var socket = (SSLSocket) identity.newSocketFactory().createSocket(raw, null, true);
            socket.setNeedClientAuth(true);
            socket.startHandshake();
            return new PeerSocket(raw, socket);
        }
        if (Arrays.equals(greeting, PLAIN_GREETING) && (identity == null || !identity.requiresTls())) {
            raw.getOutputStream().write(ACCEPTED);
            return new PeerSocket(raw, raw);
        }
        raw.getOutputStream().write(REFUSED);
        throw new IOException("the greeting does not match this node's TLS mode");
    }

    /** Returns the size up to which a message is written without waiting, if the peer has read all earlier ones. */
    public int unblockedBytes() {
        return unblockedBytes;
    }

    public synchronized void write(MessageLite message) throws IOException {
        out.writeInt(message.getSerializedSize());
        message.writeTo(out);
        out.flush();
    }

    public <T> T read(Parser<T> parser) throws IOException {
        int size = in.readInt();
        if (size < 0 || size > MESSAGE_BYTES_MAX) {
            throw new IOException("message: " + size + " bytes (expected: 0.." + MESSAGE_BYTES_MAX + ")");
        }
        byte[] bytes = new byte[size];
        in.readFully(bytes);
        return parser.parseFrom(bytes);
    }

    /** Also ends the reads and writes of other threads. */
    @Override
    public void close() {
        try {
            raw.close();
        } catch (IOException e) {
            LOG.debug("Failed to close a connection to {}", raw.getRemoteSocketAddress(), e);
        }
    }
}

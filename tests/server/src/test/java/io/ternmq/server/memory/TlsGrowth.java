package io.ternmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.ternmq.protocol.remoting.RequestCode;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Connections with TLS, which take several times the memory of plain ones. */
final class TlsGrowth {
    /** Connections may take 33 MB of the budget, and one with TLS was measured at 11 KB or more. */
    private static final int COUNT_MAX = 3_000;

    /** Includes the reason code of a short CONNACK; a long one has a reason string, and so is a rejection too. */
    private static final int RESPONSE_BYTES = 4;

    static final List<Dimension> TRANSIENT = Stream.of("broker", "grpc", "http", "mqtt")
            .map(TlsGrowth::connectionsTo)
            .toList();

    private TlsGrowth() {}

    static Dimension connectionsTo(String protocol) {
        return new Dimension("TLS connections to " + protocol, "closed", server -> connections(server, protocol));
    }

    private static String connections(SmallServer server, String protocol) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null); // the server signs itself
        int[] count = {0};
        String rejection = Dimension.repeat(i -> {
            count[0] = i;
            try {
                var plain = new Socket(InetAddress.getLoopbackAddress(), server.port(protocol));
                plain.setSoTimeout((int) SmallServer.PATIENCE.toMillis());
                plain.setTcpNoDelay(true);
                var socket = (SSLSocket) server.closeLater(
                        context.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true));
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {protocol.equals("grpc") ? "h2" : "http/1.1"});
                socket.setSSLParameters(parameters);
                socket.getOutputStream().write(firstRequest(protocol, i));
                byte[] response = socket.getInputStream().readNBytes(RESPONSE_BYTES);
                boolean isRejected = response.length < RESPONSE_BYTES
                        || (protocol.equals("mqtt") && (response[1] < 0 || response[3] != 0));
                return isRejected ? "closed" : i < COUNT_MAX ? null : "more connections than the budget holds";
            } catch (SocketException | SSLException | EOFException closed) {
                return "closed";
            }
        });
        assertThat(count[0]).as("connections before the rejection").isGreaterThan(COUNT_MAX / 3);
        return rejection;
    }

    private static byte[] firstRequest(String protocol, int i) {
        String header = "{\"code\":" + RequestCode.GET_BROKER_CLUSTER_INFO + ",\"flag\":0,\"opaque\":1}";
        String request = switch (protocol) {
            case "broker" -> "\0\0\0" + (char) (4 + header.length()) + "\0\0\0" + (char) header.length() + header;
            case "grpc" -> GrpcGrowth.PREFACE;
            case "http" -> "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";
            default -> "\020\023\0\4MQTT\5\2\0\0\0\0\6" + (100_000 + i);
        };
        return request.getBytes(StandardCharsets.ISO_8859_1);
    }
}

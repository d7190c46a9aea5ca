package io.ternmq.server.memory;

import static io.ternmq.server.memory.Dimension.BUDGET;
import static io.ternmq.server.memory.Dimension.repeat;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Collections;
import java.util.List;

/** What an HTTP client can make grow. {@code HttpOverloadTest} pushes request and response bodies. */
final class HttpGrowth {
    private static final String BUSY = "429 .*";

    static final Dimension PARTITIONS = new Dimension(
            "HTTP partitions",
            BUSY + BUDGET,
            server -> repeat(i -> server.http("PUT", "topics/many" + i, "{\"partitions\":10000}")));
    static final Dimension DEDUPLICATION_IDS = new Dimension(
            "HTTP deduplication ids", BUSY + "(" + BUDGET + "|ids are tracked)", HttpGrowth::deduplicationIds);

    static final List<Dimension> TRANSIENT = List.of(new Dimension(
            "HTTP connections",
            "closed",
            server -> connections(server, "http", "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n")));

    private HttpGrowth() {}

    /** Opens connections that send the request, until one is closed without a response. */
    static String connections(SmallServer server, String protocol, String request) throws Exception {
        return repeat(i -> {
            Socket socket = server.closeLater(new Socket(InetAddress.getLoopbackAddress(), server.port(protocol)));
            socket.setSoTimeout((int) SmallServer.PATIENCE.toMillis());
            try {
                socket.getOutputStream().write(request.getBytes(UTF_8));
                return socket.getInputStream().read() < 0 ? "closed" : null;
            } catch (SocketException reset) {
                return "closed";
            }
        });
    }

    private static String deduplicationIds(SmallServer server) throws Exception {
        String batch = "{\"messages\":[" + String.join(",", Collections.nCopies(2_000, "{\"body\":\"x\"}")) + "]}";
        return repeat(i -> server.http("POST", "topics/" + GrowthTest.ONCE + "/messages/batch", batch));
    }
}

package io.ternmq.server.memory;

import static io.ternmq.server.memory.Dimension.BUDGET;
import static io.ternmq.server.memory.Dimension.concurrently;
import static io.ternmq.server.memory.Dimension.repeat;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What an HTTP client can make grow. {@code HttpOverloadTest} pushes request and response bodies. */
final class HttpGrowth {
    private static final String BUSY = "429 .*";

    static final Dimension PARTITIONS = new Dimension(
            "HTTP partitions",
            BUSY + BUDGET,
            server -> repeat(i -> server.http("PUT", "topics/many" + i, "{\"partitions\":10000}")));
    static final Dimension DEDUPLICATION_IDS = new Dimension(
            "HTTP deduplication ids", BUSY + "(" + BUDGET + "|ids are tracked)", HttpGrowth::deduplicationIds);

    static final Dimension SCHEDULES =
            new Dimension("HTTP schedules", BUSY + BUDGET, server -> schedules(server, 8_000, 7_000));

    static final Dimension SCHEDULE_BODIES = new Dimension(
            "HTTP schedule bodies",
            BUSY + BUDGET + "|413 .*bytes in all schedules",
            server -> schedules(server, 64_000, 1));

    static final Dimension GRANTS = new Dimension("HTTP grants", BUSY + BUDGET, HttpGrowth::grants);

    /** These need an administrator. */
    static final List<Dimension> ACCOUNTS = List.of(
            new Dimension(
                    "HTTP users",
                    BUSY + "users: 10000",
                    server -> concurrently(i -> server.http("PUT", "users/" + "u".repeat(100) + i, "{}"))),
            GRANTS,
            new Dimension(
                    "HTTP tokens",
                    BUSY + "tokens: 10000",
                    server -> concurrently(i -> server.http(
                            "POST",
                            "tokens",
                            "{\"user\":\"" + GrowthTest.ADMIN + "\",\"label\":\"" + "l".repeat(200) + "\"}"))));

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

    private static String schedules(SmallServer server, int bodyChars, int propertyChars) throws Exception {
        String schedule = "{\"cron\":\"0 3 29 2 *\",\"form\":\"unix\",\"topic\":\"" + GrowthTest.PROBE
                + "\",\"body\":\"" + "x".repeat(bodyChars) + "\",\"properties\":{\"p\":\""
                + "v".repeat(propertyChars) + "\"}}";
        return repeat(i -> server.http("PUT", "schedules/s" + i, schedule));
    }

    /** Short patterns, which take the most memory once they are parsed. */
    private static String grants(SmallServer server) throws Exception {
        String user = IntStream.range(0, 256)
                .mapToObj(i -> "{\"kind\":\"topic\",\"pattern\":\"t" + i + "\",\"rights\":[\"send\"]}")
                .collect(Collectors.joining(",", "{\"grants\":[", "]}"));
        return concurrently(i -> server.http("PUT", "users/granted" + i, user));
    }

    private static String deduplicationIds(SmallServer server) throws Exception {
        String batch = "{\"messages\":[" + String.join(",", Collections.nCopies(2_000, "{\"body\":\"x\"}")) + "]}";
        return repeat(i -> server.http("POST", "topics/" + GrowthTest.ONCE + "/messages/batch", batch));
    }
}

package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends over a connection that stays open: most take a short way, and nobody may notice. */
class HttpSendTest {
    private static final String ORDERS = "/api/v1/topics/orders/messages";
    /** With a header that the short way does not know, a request takes the long one. */
    private static final String LONG_WAY = "x-special: 1\r\n";

    /** Netty closes a connection on which more than 128 wait. */
    private static final int REQUESTS = 120;

    private static final Pattern LENGTH = Pattern.compile("\r\ncontent-length: (\\d+)\r\n");

    @TempDir
    private Path folder;

    private ServerFixture fixture;
    private Socket socket;

    @BeforeEach
    void connect() throws IOException {
        fixture = ServerFixture.start(folder);
        socket = new Socket(
                InetAddress.getLoopbackAddress(), fixture.server().httpPorts().get(0));
        socket.setSoTimeout(30_000);
        assertThat(ask(get("/health/ready"))).startsWith("HTTP/1.1 200 OK");
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        fixture.close();
    }

    @Test
    void bothWaysGiveTheSameAnswers() throws IOException {
        for (String target : List.of(
                ORDERS,
                ORDERS + "?key=42&tag=paid",
                ORDERS + "?colour=red",
                ORDERS + "?key=a%20b",
                "/api/v1/topics/TBW102x/messages",
                "/api/v1/topics/SCHEDULE_TOPIC_XXXX/messages",
                "/api/v1/topics/" + "t".repeat(250) + "/messages")) {
            assertThat(comparable(ask(post(target, "", "hello"))))
                    .as(target)
                    .isEqualTo(comparable(ask(post(target, LONG_WAY, "hello"))));
        }
        String found = ask(get(ORDERS + "?key=42"));
        assertThat(found).contains("\"tag\":\"paid\"").contains("hello");
        assertThat(found.split("\"offset\"", -1)).hasSize(3);
    }

    @Test
    void pagesOfOtherSitesTakeNoShortWay() throws IOException {
        assertThat(ask(post(ORDERS, "Origin: http://elsewhere.example\r\n", "x")))
                .startsWith("HTTP/1.1 403");
        assertThat(ask(post(ORDERS, "Sec-Fetch-Site: cross-site\r\n", "x"))).startsWith("HTTP/1.1 403");
        String rebound = post(ORDERS, "", "x").replace("localhost", "elsewhere.example");
        assertThat(ask(rebound)).startsWith("HTTP/1.1 403");
        assertThat(ask(get("/api/v1/topics/orders"))).startsWith("HTTP/1.1 404");
    }

    @Test
    void answersKeepTheOrderOfRequestsHoweverTheseArrive() throws IOException {
        Random random = new Random(18);
        StringBuilder requests = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            switch (random.nextInt(4)) {
                case 0 -> {
                    requests.append(get("/api/v1/topics/missing" + i));
                    expected.add("missing" + i);
                }
                case 1 -> {
                    requests.append(post("/api/v1/topics/long" + i % 7 + "/messages", LONG_WAY, "x".repeat(i)));
                    expected.add("\"topic\":\"long" + i % 7 + "\"");
                }
                default -> {
                    String body = "x".repeat(random.nextInt(20) == 0 ? 40_000 : random.nextInt(2_000));
                    requests.append(post("/api/v1/topics/short" + i % 7 + "/messages", "", body));
                    expected.add("\"topic\":\"short" + i % 7 + "\"");
                }
            }
        }
        byte[] bytes = requests.toString().getBytes(StandardCharsets.US_ASCII);
        Thread writer = new Thread(() -> write(bytes, random), "writer");
        writer.start();
        for (String part : expected) {
            assertThat(answer()).contains(part);
        }
    }

    private void write(byte[] bytes, Random random) {
        try {
            for (int begin = 0; begin < bytes.length; ) {
                int length = Math.min(bytes.length - begin, 1 + random.nextInt(random.nextBoolean() ? 100 : 30_000));
                socket.getOutputStream().write(bytes, begin, length);
                begin += length;
            }
        } catch (IOException e) {
            throw new IllegalStateException("the server closed the connection", e);
        }
    }

    private static String get(String target) {
        return "GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    private static String post(String target, String headers, String body) {
        return "POST " + target + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: " + body.length()
                + "\r\n\r\n" + body;
    }

    private String ask(String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return answer();
    }

    private String answer() throws IOException {
        InputStream in = socket.getInputStream();
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        while (!head.toString(StandardCharsets.US_ASCII).endsWith("\r\n\r\n")) {
            int next = in.read();
            assertThat(next).as("after " + head).isNotNegative();
            head.write(next);
        }
        String text = head.toString(StandardCharsets.US_ASCII);
        Matcher length = LENGTH.matcher(text.toLowerCase(Locale.ROOT));
        assertThat(length.find()).as(text).isTrue();
        return text + new String(in.readNBytes(Integer.parseInt(length.group(1))), StandardCharsets.UTF_8);
    }

    /** Without what differs from send to send, and with headers in one order. */
    private static String comparable(String answer) {
        int end = answer.indexOf("\r\n\r\n");
        String body = answer.substring(end)
                .replaceAll("\"id\":\"[0-9A-F]{32}\"", "ID")
                .replaceAll("\"(partition|partitionNumber|offset)\":\\d+", "$1");
        return new TreeSet<>(List.of(answer.substring(0, end)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("content-length: \\d+", "length")
                        .split("\r\n", -1)))
                + body;
    }
}

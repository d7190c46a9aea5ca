package io.ternmq.bench.isolation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.bench.measure.PacedClient;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A publisher to a JetStream stream on disk, and a durable push consumer, in the text protocol of NATS. The consumer
 * acknowledges cumulatively, about as often as Kafka's consumer commits.
 */
public final class PacedNatsClient implements PacedClient {
    private static final String PAYLOAD = "x".repeat(PAYLOAD_BYTES);
    private static final int MESSAGES_PER_ACK = 5_000;

    private final Connection publisher;
    private final Connection consumer;
    private final AtomicLong acknowledgedCount = new AtomicLong();
    private final AtomicLong receivedCount = new AtomicLong();
    private volatile @Nullable IOException failure;

    public PacedNatsClient(int port) throws IOException {
        publisher = new Connection(port, "responses");
        consumer = new Connection(port, "deliveries");
        publisher.publish("$JS.API.STREAM.CREATE.paced responses", """
                {"name":"paced","subjects":["paced"],"storage":"file"}""");
        publisher.next();
        publisher.publish("$JS.API.CONSUMER.DURABLE.CREATE.paced.reader responses", """
                {"stream_name":"paced","config":{"durable_name":"reader","deliver_subject":"deliveries",\
                "ack_policy":"all","ack_wait":600000000000,"max_ack_pending":-1}}""");
        publisher.next();
        repeat(() -> {
            publisher.next();
            acknowledgedCount.incrementAndGet();
        });
        repeat(() -> {
            String replySubject = consumer.next();
            if (receivedCount.incrementAndGet() % MESSAGES_PER_ACK == 0) {
                consumer.publish(replySubject, "+ACK");
            }
        });
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Repeats the step on a thread of its own, until its connection fails or is closed. */
    private void repeat(Step step) {
        new Thread(() -> {
                    try {
                        while (true) {
                            step.run();
                        }
                    } catch (IOException e) {
                        failure = e;
                    }
                })
                .start();
    }

    @Override
    public void send() throws IOException {
        publisher.publish("paced responses", PAYLOAD);
    }

    @Override
    public long completedCount() throws IOException {
        if (failure != null) {
            throw new IOException(failure);
        }
        return Math.min(acknowledgedCount.get(), receivedCount.get());
    }

    @Override
    public void close() throws IOException {
        publisher.socket.close();
        consumer.socket.close();
    }

    /** A connection with one subscription, whose payloads are single lines. */
    private static final class Connection {
        private final Socket socket;
        private final BufferedReader in;

        Connection(int port, String subject) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            write("CONNECT {\"verbose\":false}\r\nSUB " + subject + " 1");
        }

        /** @param subjects the subject, optionally followed by a space and the subject of the response */
        void publish(String subjects, String payload) throws IOException {
            write("PUB " + subjects + " " + payload.length() + "\r\n" + payload);
        }

        private synchronized void write(String line) throws IOException {
            socket.getOutputStream().write((line + "\r\n").getBytes(US_ASCII));
        }

        /** Waits for a message. Returns its reply subject, or an empty string if it has none. */
        String next() throws IOException {
            String line = readLine();
            for (; !line.startsWith("MSG "); line = readLine()) {
                if (line.equals("PING")) {
                    write("PONG");
                }
            }
            readLine();
            String[] fields = line.split(" ", -1);
            return fields.length > 4 ? fields[3] : "";
        }

        private String readLine() throws IOException {
            String line = in.readLine();
            if (line == null) {
                throw new EOFException("NATS closed the connection");
            } else if (line.startsWith("-ERR") || line.contains("\"error\"")) {
                throw new IOException("NATS responded: " + line);
            }
            return line;
        }
    }
}

package io.ternmq.grpc;

import static io.ternmq.grpc.GrpcFixture.message;
import static io.ternmq.grpc.GrpcFixture.messages;
import static io.ternmq.grpc.GrpcFixture.receive;
import static io.ternmq.grpc.GrpcFixture.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Filter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A client that goes is no error; what is one stays in the log. */
@Isolated("all gRPC servers in this process share the loggers and their filters")
class ClientErrorLogFilterTest {
    private static final int MESSAGES = 8;

    /** Keeps what is logged. */
    private static final class Log extends Handler {
        private final List<LogRecord> entries = new CopyOnWriteArrayList<>();

        @Override
        public void publish(LogRecord entry) {
            entries.add(entry);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    @Test
    void aClientThatGoesWithAnswersUnreadIsNotLogged(@TempDir Path folder) {
        Logger logger = Logger.getLogger(ClientErrorLogFilter.WRITES);
        Log log = new Log();
        logger.addHandler(log);
        try (GrpcFixture fixture = new GrpcFixture(folder)) {
            var client = fixture.client();
            ByteString body = ByteString.copyFrom(new byte[256 * 1024]);
            for (int i = 0; i < MESSAGES; i++) {
                assertThat(client.sendMessage(send(message("x").setBody(body)))
                                .getStatus()
                                .getCode())
                        .isEqualTo(Code.OK);
            }
            ManagedChannel stalled = fixture.channel(64 * 1024);
            AtomicBoolean begun = new AtomicBoolean();
            ClientCall<ReceiveMessageRequest, ReceiveMessageResponse> call = begin(stalled, begun);
            await().atMost(Duration.ofSeconds(25)).until(begun::get);

            stalled.shutdownNow();

            await().atMost(Duration.ofSeconds(25)).until(() -> {
                fixture.clock.advance(1_000);
                return !messages(client.receiveMessage(receive().build())).isEmpty();
            });
            assertThat(call).isNotNull();
            assertThat(log.entries).isEmpty();
        } finally {
            logger.removeHandler(log);
        }
    }

    /** Reads the first part of an answer and no more. */
    private static ClientCall<ReceiveMessageRequest, ReceiveMessageResponse> begin(
            ManagedChannel channel, AtomicBoolean begun) {
        ClientCall<ReceiveMessageRequest, ReceiveMessageResponse> call =
                channel.newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ReceiveMessageResponse part) {
                        begun.set(true);
                    }
                },
                GrpcFixture.headers("stalled"));
        call.request(1);
        call.sendMessage(receive().build());
        call.halfClose();
        return call;
    }

    @Test
    void nonHttp2ClientIsLoggedInOneLine(@TempDir Path folder) throws IOException {
        Logger logger = Logger.getLogger(ClientErrorLogFilter.CONNECTIONS);
        Log log = new Log();
        logger.addHandler(log);
        List<String> lines = new CopyOnWriteArrayList<>();
        try (GrpcFixture fixture = new GrpcFixture(folder);
                ClientErrorLogFilter faults = ClientErrorLogFilter.install(lines::add)) {
            assertThat(faults).isNotNull();
            sendBytes(fixture.port(), "GET /a\nb HTTP/1.1\r\n\r\n");
            sendBytes(fixture.port(), "\0\1\2 is no preface, and long enough to be one");

            await().atMost(Duration.ofSeconds(25)).until(() -> lines.size() == 2);
            assertThat(lines).allMatch(line -> line.startsWith("Closed a connection to the gRPC port: "));
            assertThat(lines).anyMatch(line -> line.endsWith("HTTP/1.x request: GET /a?b "));
            assertThat(log.entries).isEmpty();
        } finally {
            logger.removeHandler(log);
        }
    }

    /** Returns when the server has closed the connection. */
    private static void sendBytes(int port, String text) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            socket.getInputStream().readAllBytes();
        }
    }

    @Test
    void everythingElseIsLogged() {
        Logger logger = Logger.getLogger(ClientErrorLogFilter.WRITES);
        Filter before = logger.getFilter();
        LogRecord lost = new LogRecord(Level.WARNING, "Stream Error");
        lost.setThrown(new IllegalStateException(ClientErrorLogFilter.CLOSED));
        LogRecord other = new LogRecord(Level.WARNING, "Stream Error");
        other.setThrown(new IllegalStateException("a fault"));

        try (ClientErrorLogFilter faults = ClientErrorLogFilter.install(line -> {})) {
            assertThat(faults).isNotNull();
            Filter filter = logger.getFilter();
            assertThat(filter.isLoggable(lost)).isFalse();
            assertThat(filter.isLoggable(other)).isTrue();
            assertThat(filter.isLoggable(new LogRecord(Level.WARNING, "anything")))
                    .isTrue();
        }
        assertThat(logger.getFilter()).isSameAs(before);
    }
}

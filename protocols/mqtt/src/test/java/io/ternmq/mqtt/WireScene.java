package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.props;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** A server that several tests share, with their {@link WireClient}s and the warnings that it has logged. */
final class WireScene implements AutoCloseable {
    /** A Session Expiry Interval of a day. */
    static final WireClient.Props LASTING = props(0x11, 86_400L);

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    final MqttFixture server;
    final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<WireClient> clients = new ArrayList<>();
    private final Logger logger = logger();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
        }
    };
    private int names;

    WireScene(Path folder) {
        this(folder, MqttConnectionLimits.DEFAULT);
    }

    WireScene(Path folder, MqttConnectionLimits limits) {
        this(folder, limits, SessionLimits.DEFAULT);
    }

    WireScene(Path folder, MqttConnectionLimits limits, SessionLimits sessions) {
        server = new MqttFixture(folder, limits, sessions);
        appender.start();
        logger.addAppender(appender);
    }

    @SuppressWarnings("LockOnNonEnclosingClassLiteral")
    private static Logger logger() {
        // SLF4J holds this lock while it initializes, and meanwhile gives other threads a substitute logger.
        synchronized (LoggerFactory.class) {
            return (Logger) LoggerFactory.getLogger("io.ternmq");
        }
    }

    /** Returns a topic level or client id that no other test uses. */
    String name() {
        return "name" + ++names;
    }

    WireClient socket(int level) throws IOException {
        WireClient client = new WireClient(server.port(), level);
        clients.add(client);
        return client;
    }

    /** Connects a client whose session ends with its connection. */
    WireClient client(int level) throws IOException {
        return client(level, NONE);
    }

    WireClient client(int level, WireClient.Props properties) throws IOException {
        return socket(level).connect(CLEAN, 0, properties, name()).accepted();
    }

    /** Creates or resumes a persistent session. */
    WireClient session(int level, String clientId) throws IOException {
        return socket(level).connect(0, 0, LASTING, clientId).accepted();
    }

    void advance(long seconds) throws IOException {
        // A client sees its socket close before the server has noted the time. A round trip waits for that.
        try (var barrier = new WireClient(server.port(), 4)) {
            barrier.send(0x00).drain();
        }
        long targetMs = server.broker().timeMs() + seconds * 1_000;
        server.clock.advance(seconds * 1_000);
        until(() -> server.broker().timeMs() >= targetMs);
    }

    /** Advances the time by at least two seconds, and waits until the server has run its periodic checks. */
    void advanceAndSweep(long seconds) throws IOException {
        WireClient silent = socket(4).connect(CLEAN, 1, NONE, name()).accepted();
        advance(seconds);
        silent.drain();
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    void closeClients() throws IOException {
        for (WireClient client : clients) {
            client.close();
        }
        clients.clear();
    }

    @Override
    public void close() throws IOException {
        closeClients();
        server.close();
        logger.detachAppender(appender);
    }
}

package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class UndecidedTransactionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @Test
    void theServerWarnsWhenItGivesUpATransaction(@TempDir Path data) {
        try (var server = ServerFixture.start(
                        data,
                        "grpc.enabled=false",
                        "transaction.timeout=100ms",
                        "transaction.check-interval=100ms",
                        "transaction.check-max=1");
                TernMQ mq = TernMQ.at("tern://" + server.address())
                        .set("request.timeout", "60s")
                        .transactions("undecided-shop", message -> Decision.UNKNOWN)
                        .open()) {
            var logger = (Logger) LoggerFactory.getLogger("io.ternmq.shard.transaction");
            logger.setLevel(Level.WARN); // other tests change the inherited level
            appender.start();
            logger.addAppender(appender);
            try {
                // On a busy machine, the send can exceed its timeout of three seconds.
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .untilAsserted(() ->
                                mq.prepare(Message.to("orders").body("42")).leaveToChecker());

                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(lines)
                                .anyMatch(line -> line.contains("[undecided-shop] to TRANS_CHECK_MAX_TIME_TOPIC")));
            } finally {
                logger.detachAppender(appender);
                logger.setLevel(null);
            }
        }
    }
}

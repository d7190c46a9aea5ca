package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.InvalidRequestException;
import io.ternmq.UnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class OutageLogTest {

    private static final Duration AGAIN = Duration.ofSeconds(1);

    private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    private final OutageLog outageLog = new OutageLog(new SubstituteLogger("log", logged, false), "Reading orders");

    @Test
    void logsTheStartAndEndOfAnOutage() {
        outageLog.recovered();
        for (int attempt = 0; attempt < 3; attempt++) {
            outageLog.failed(new CompletionException(new UnavailableException("connection refused")), AGAIN);
        }
        outageLog.recovered();
        outageLog.recovered();
        outageLog.failed(new UnavailableException("connection refused"), AGAIN);
        assertThat(told())
                .containsExactly(
                        "WARN Reading orders failed, retrying every PT1S: connection refused",
                        "INFO Reading orders has recovered",
                        "WARN Reading orders failed, retrying every PT1S: connection refused");
    }

    @Test
    void logsAChangedCauseAndTheStackTraceOfAnUnexpectedOne() {
        outageLog.failed(new UnavailableException("connection refused"), AGAIN);
        outageLog.failed(new InvalidRequestException("no such topic"), AGAIN);
        outageLog.failed(new IllegalStateException("a mistake"), AGAIN);
        assertThat(told())
                .containsExactly(
                        "WARN Reading orders failed, retrying every PT1S: connection refused",
                        "WARN Reading orders failed, retrying every PT1S: no such topic",
                        "WARN Reading orders failed, retrying every PT1S with the stack of "
                                + "java.lang.IllegalStateException: a mistake");
    }

    private List<String> told() {
        return logged.stream().map(OutageLogTest::line).toList();
    }

    private static String line(SubstituteLoggingEvent event) {
        String line = event.getLevel() + " "
                + MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray());
        return event.getThrowable() == null ? line : line + " with the stack of " + event.getThrowable();
    }
}

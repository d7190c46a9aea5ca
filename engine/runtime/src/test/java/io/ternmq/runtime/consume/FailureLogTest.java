package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.runtime.StandInEngine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class FailureLogTest {

    private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    private final StandInEngine engine = new StandInEngine();
    private final FailureLog log = new FailureLog(new SubstituteLogger("log", logged, false), engine::schedule);

    @Test
    void anExceptionHasOneStackTraceAndItsRepeatsAreSummarized() {
        fail(1_000);
        endInterval();

        assertThat(traceCount()).isEqualTo(1);
        assertThat(lines())
                .hasSize(FailureLog.LINES_MAX + 1)
                .contains("Message 1 failed: java.io.IOException: row 1")
                .endsWith("990 more failures in the last minute, the last of which: Message 999 failed:"
                        + " java.io.IOException: row 999");
    }

    @Test
    void aLongOutageLogsOneLineAMinuteAndAnotherAfterAQuietOneIsNew() {
        for (int minute = 0; minute < 3; minute++) {
            fail(100);
            endInterval();
        }
        assertThat(lines()).hasSize(FailureLog.LINES_MAX + 3);

        endInterval();
        assertThat(engine.scheduled).isEmpty();
        fail(1);
        assertThat(traceCount()).isEqualTo(2);
    }

    @Test
    void anotherExceptionHasItsOwnStackTraceAndClosingLosesNoCount() {
        fail(20);
        log.warn(new IOException("thrown elsewhere"), "Message {} failed", 0);
        log.close();

        assertThat(traceCount()).isEqualTo(2);
        assertThat(lines().getLast()).startsWith("10 more failures");
    }

    private void fail(int count) {
        for (int i = 0; i < count; i++) {
            log.warn(new IOException("row " + i), "Message {} failed", i);
        }
    }

    private void endInterval() {
        engine.scheduled.remove().run();
    }

    private long traceCount() {
        return logged.stream().filter(event -> event.getThrowable() != null).count();
    }

    private List<String> lines() {
        return logged.stream()
                .filter(event -> event.getLevel() == Level.WARN)
                .map(event -> MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .toList();
    }
}

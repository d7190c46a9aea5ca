package io.ternmq.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class StepsTest {
    @Test
    void aFailedStepIsReportedAndTheNextStillRuns() throws InterruptedException {
        var output = new ByteArrayOutputStream();
        var steps = new Steps(new PrintStream(output, true, UTF_8), 10_000);

        assertThat(steps.run("first", () -> {
                    throw new IOException("no server");
                }))
                .isFalse();
        assertThat(steps.run("second", () -> {})).isTrue();

        assertThat(steps.finish()).isEqualTo(3);
        assertThat(output.toString(UTF_8)).contains("FAILED first: java.io.IOException: no server");
    }
}

package io.ternmq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.throughput.EventsPlan;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
final class EventsBenchTest {
    @Test
    void aCheckpointInOneRoundCountsButAnOutlierInSpeedDoesNot() {
        List<JsonLine> rounds = LongStream.of(10, 70, 10)
                .mapToObj(value -> new JsonLine().put("disk_bytes", value).put("send_s", value))
                .toList();

        assertThat(EventsTable.rows(rounds, List.of(new JsonLine().put("disk_bytes", 20))))
                .containsExactly(
                        "| bytes written to disk per event | 30.0 | 20.0 | 1.50 × |",
                        "| sends a second | 10 | - | - |");
    }

    @Test
    void theLoadGetsTheWholePlan() {
        var plan = new EventsPlan(1, 2, 3, 6, 400, 5, Map.of("io.threads", "1", "zone", "a"));

        assertThat(EventsPlan.read(new Options(plan.arguments()))).isEqualTo(plan);
    }

    @Test
    void invalidOptionsAreRejectedBeforeAServerStarts() {
        assertRejected("--cases zstd,gzip", "--cases: 'gzip'");
        assertRejected("--client-settings zone", "'zone' (expected: NAME=VALUE)");
        assertRejected("--nodes 3 --flush async", "--flush: 'async'");
        assertRejected("--alternate --servers ternmq", "expected with --alternate: both servers");
        assertRejected("--nodes 3 --link-us 1000", "--nodes 3 --servers ternmq");
    }

    private static void assertRejected(String arguments, String message) {
        var options = new Options(List.of(("--work w --tern t --kafka k " + arguments).split(" ", -1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new EventsBench(options, new PrintStream(OutputStream.nullOutputStream())))
                .withMessageContaining(message);
    }
}

package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.bench.measure.JsonLine;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MatrixTest {
    private final Sample sample =
            new Sample(Row.ORDERED, "t", 0, 100, "noise".repeat(20).getBytes(US_ASCII), 16, 0);

    @Test
    void aMissingRepeatedChangedOrOvertakenMessageFailsTheCell() {
        byte[] changed = sample.body(1);
        changed[15]++;

        assertFails("99 of 100 messages are missing", sample.body(1));
        assertFails("message 1 arrived twice", sample.body(1), sample.body(1));
        assertFails("a body differs from what was sent", changed);
        assertFails("message 1 arrived after 65", sample.body(65), sample.body(1));
    }

    private void assertFails(String fault, byte[]... bodies) {
        Deliveries deliveries = Deliveries.ofAll(sample);
        Stream.of(bodies).forEach(deliveries::add);
        assertThatThrownBy(deliveries::verify).hasMessage(fault);
    }

    @Test
    void aStepIsComparedWithThePeerOrElseWithAPlainStepOfItsSize() {
        var table = new MatrixTable();
        List<JsonLine> ours = List.of(
                send("plain", "small", 100, 2),
                send("plain", "large", 1_000, 11),
                send("delayed", "small", 50, 1),
                send("delayed", "large", 500, 18),
                new JsonLine().put("row", "fair").put("failure", "small: lost"));

        var _ = table.add("kafka", ours, "Kafka", List.of(send("plain", "large", 1_000, 22)));

        assertThat(table.hasFailures()).isTrue();
        assertThat(table.summary())
                .map(line -> line.replaceAll(" +", " "))
                .contains("FAILED fair/kafka, small: lost")
                .endsWith(
                        "delayed/kafka send 500 18 36.0 3.00 3.00 18.0 plain send",
                        "plain/kafka send 1000 11 11.0 0.50 0.50 5.5 Kafka");
    }

    private static JsonLine send(String row, String size, long units, long ms) {
        return new JsonLine()
                .put("row", row)
                .put("step", "send")
                .put("baseline", "send")
                .put("size", size)
                .put("units", units)
                .put("ns", ms * 1_000_000)
                .put("server_ns", ms * 1_000)
                .put("client_ns", ms * 1_000);
    }
}

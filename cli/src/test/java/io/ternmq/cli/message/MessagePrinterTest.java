package io.ternmq.cli.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.cli.terminal.StopSignal;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessagePrinterTest {

    /** Exits as soon as there is output. A real process wins that race only now and then. */
    private record QuickReader(StringWriter out, boolean reads) implements OutputReader {
        @Override
        public boolean hasRead(BooleanSupplier stopped) {
            return reads;
        }

        @Override
        public boolean isGone() {
            return !out.toString().isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReaderThatExitsAtOnceConsumesExactlyWhatItHasRead(boolean reads) {
        var out = new StringWriter();
        try (var signal = new StopSignal()) {
            MessagePrinter printer = printer(out, new QuickReader(out, reads), signal, 0);

            assertThat(printer.print("first")).isEqualTo(reads);
            assertThat(printer.print("second")).isFalse();
            assertThat(printer.nextWait()).isEmpty();
            assertThat(out.toString().lines()).containsExactly("first");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4_999, 5_000, 5_001})
    void unconsumedMessagesShareWritesAndEndAtTheCount(int count) {
        var out = new CountingWriter();
        List<String> page =
                IntStream.range(0, 5_000).mapToObj(i -> "message " + i).toList();
        try (var signal = new StopSignal()) {
            MessagePrinter printer = printer(out, OutputReader.IMMEDIATE, signal, count);

            printer.printUnconsumed(timeout -> page, (line, lines) -> lines.add(line));

            assertThat(out.toString().lines().toList())
                    .isEqualTo(Stream.of(page, page)
                            .flatMap(List::stream)
                            .limit(count)
                            .toList());
            assertThat(out.flushCount).isLessThan(30);
            assertThat(printer.status()).isEqualTo(ExitStatus.OK);
        }
    }

    @Test
    void aGroupsMessagesShareWritesExceptInAPipe() {
        List<String> batch = List.of("first", "second", "third");
        var file = new StringWriter();
        var pipe = new StringWriter();
        try (var signal = new StopSignal()) {
            assertThat(printer(file, OutputReader.IMMEDIATE, signal, 2)
                            .printConsumed(batch, (line, lines) -> lines.add(line)))
                    .isEqualTo(2);
            assertThat(printer(pipe, new QuickReader(pipe, true), signal, 0)
                            .printConsumed(batch, (line, lines) -> lines.add(line)))
                    .isEqualTo(1);
        }
        assertThat(file.toString().lines()).containsExactly("first", "second");
        assertThat(pipe.toString().lines()).containsExactly("first");
    }

    @Test
    void unconsumedMessagesEndWhenTheReaderExits() {
        var out = new StringWriter();
        try (var signal = new StopSignal()) {
            MessagePrinter printer = printer(out, new QuickReader(out, false), signal, 0);

            printer.printUnconsumed(
                    timeout -> Collections.nCopies(5_000, "a message".repeat(10)), (line, lines) -> lines.add(line));

            assertThat(out.toString().lines().count()).isBetween(1L, 1_000L);
            assertThat(printer.status()).isEqualTo(ExitStatus.OK);
        }
    }

    private static MessagePrinter printer(StringWriter out, OutputReader reader, StopSignal signal, long countMax) {
        var err = new PrintWriter(new StringWriter());
        var console = new Console(InputStream.nullInputStream(), new PrintWriter(out), err, false, false, reader);
        return new MessagePrinter(
                new CommandContext(console, () -> 0, () -> 0, null), signal, countMax, Duration.ofMinutes(1));
    }

    private static final class CountingWriter extends StringWriter {
        private int flushCount;

        @Override
        public void flush() {
            flushCount++;
        }
    }
}

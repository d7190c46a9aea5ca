package io.ternmq.cli.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.cli.terminal.StopSignal;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.function.BooleanSupplier;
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
        var console = new Console(
                InputStream.nullInputStream(),
                new PrintWriter(out),
                new PrintWriter(new StringWriter()),
                false,
                false,
                new QuickReader(out, reads));
        try (var signal = new StopSignal()) {
            var printer = new MessagePrinter(
                    new CommandContext(console, () -> 0, () -> 0, null), signal, 0, Duration.ofMinutes(1));

            assertThat(printer.print("first")).isEqualTo(reads);
            assertThat(printer.print("second")).isFalse();
            assertThat(printer.nextWait()).isEmpty();
            assertThat(out.toString().lines()).containsExactly("first");
        }
    }
}

package io.ternmq.checker.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes one process's operations to a file of tab-separated lines. An operation is written before it is invoked and
 * again when it completes, so the history survives a kill of the process. Thread-safe.
 */
public final class Recorder {
    static final String SUFFIX = ".history";
    private static final int FIELD_CHARS_MAX = 4_000;

    private final FileOutputStream file;
    private final AtomicLong sequence = new AtomicLong();

    public Recorder(Path directory, String process) throws IOException {
        file = new FileOutputStream(
                Files.createTempFile(directory, process + "-", SUFFIX).toFile(), true);
    }

    /** Records the start of an operation. The caller may add results to the builder before it completes the call. */
    public Call invoke(Operation.Builder operation) {
        var call = new Call(operation, sequence.incrementAndGet(), Time.nowMicros());
        write(call.number, operation.build(Outcome.UNKNOWN, call.startMicros, Operation.NEVER));
        return call;
    }

    /** Records something that happened just now. */
    public void record(Operation.Builder operation) {
        record(operation, Outcome.OK, Time.nowMicros());
    }

    public void record(Operation.Builder operation, Outcome outcome, long startMicros) {
        record(operation, outcome, startMicros, Time.nowMicros());
    }

    public void record(Operation.Builder operation, Outcome outcome, long startMicros, long endMicros) {
        write(sequence.incrementAndGet(), operation.build(outcome, startMicros, endMicros));
    }

    private void write(long number, Operation op) {
        String line = Stream.of(
                        number,
                        op.actor(),
                        op.type(),
                        op.topic(),
                        op.group(),
                        op.id(),
                        op.key(),
                        op.value(),
                        op.partition(),
                        op.offset(),
                        op.outcome(),
                        op.startMicros(),
                        op.endMicros(),
                        op.detail(),
                        Field.encode(op.fields()))
                .map(Recorder::field)
                .collect(Collectors.joining("\t", "", "\n"));
        try {
            file.write(line.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String field(Object value) {
        String text = value.toString();
        return text.substring(0, Math.min(text.length(), FIELD_CHARS_MAX))
                .replace('\t', ' ')
                .replace('\n', ' ')
                .replace('\r', ' ');
    }

    /** An operation that was invoked. */
    public final class Call {
        private final Operation.Builder operation;
        private final long number;
        private final long startMicros;

        private Call(Operation.Builder operation, long number, long startMicros) {
            this.operation = operation;
            this.number = number;
            this.startMicros = startMicros;
        }

        public Operation.Builder operation() {
            return operation;
        }

        public void complete(Outcome outcome) {
            write(number, operation.build(outcome, startMicros, Time.nowMicros()));
        }

        public void complete(Outcome outcome, Throwable cause) {
            operation.detail(cause.toString());
            complete(outcome);
        }
    }
}

package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.TernMQ;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The command line. Each time includes the program's start.
 *
 * @param directory for the commands' input and output, and for restored data
 */
record CommandColumn(Path program, Path directory, JavaColumn java) implements Column {
    @Override
    public Set<Row> rows() {
        return EnumSet.complementOf(EnumSet.of(Row.ORDERED, Row.KEYED, Row.TRANSACTIONAL, Row.COMPACTED, Row.RETRIES));
    }

    @Override
    public Set<Listing> listings() {
        return EnumSet.of(Listing.DEAD_LETTERS);
    }

    @Override
    public void create(Sample sample) throws IOException {
        java.create(sample);
        Files.write(
                directory.resolve("in"),
                IntStream.range(0, sample.count()).mapToObj(sample::text).toList());
    }

    @Override
    public void send(Sample sample) throws IOException, InterruptedException {
        run("pub " + sample.topic() + (sample.delayMs() > 0 ? " --delay " + sample.delayMs() + "ms" : ""));
    }

    @Override
    public void fill(Sample sample) throws Exception {
        java.send(sample);
    }

    @Override
    public void call(Sample sample, int number) throws IOException, InterruptedException {
        run("pub " + sample.topic() + " --body " + sample.text(number));
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws IOException, InterruptedException {
        if (sample.row() == Row.DEAD_LETTERS) { // no command fails a message
            return java.consume(sample, deliveries);
        }
        String tag = sample.row() == Row.FILTERED ? " --tag " + Sample.WANTED_TAG : "";
        sub(sample.topic() + " --group " + sample.topic() + tag, deliveries);
        return () -> {};
    }

    private void sub(String arguments, Deliveries deliveries) throws IOException, InterruptedException {
        Path out = run("sub " + arguments + " --from earliest --wait 30s --count " + deliveries.missingCount());
        try (Stream<String> lines = Files.lines(out)) {
            lines.forEach(line ->
                    deliveries.add(line.substring(line.lastIndexOf(' ') + 1).getBytes(US_ASCII)));
        }
    }

    @Override
    public void list(Listing listing, Sample sample, int number, Deliveries deliveries)
            throws IOException, InterruptedException {
        String topic = sample.topic();
        switch (listing) {
            case REPLAY -> sub(topic, deliveries);
            case EXPORT -> show("list " + topic + " --max " + sample.count(), deliveries);
            case WITH_KEY -> show("list " + topic + " --key " + sample.key(number), deliveries);
            case NEXT_DELAYED -> showDelayed(sample, "--max " + PAGE, deliveries);
            case DELAYED -> showDelayed(sample, "--all", deliveries);
            case DEAD_LETTERS -> show("dlq show " + topic + " --max " + sample.count(), deliveries);
            default -> throw new UnsupportedOperationException(listing.name());
        }
    }

    private void show(String arguments, Deliveries deliveries) throws IOException, InterruptedException {
        new JsonFields(Files.readAllBytes(run(arguments + " --json"))).bodies().forEach(deliveries::add);
    }

    private void showDelayed(Sample sample, String option, Deliveries deliveries)
            throws IOException, InterruptedException {
        var shown = new JsonFields(Files.readAllBytes(run("timer list " + sample.topic() + " --json " + option)));
        shown.all("id").forEach(id -> deliveries.add(sample.body(Integer.parseInt(id))));
    }

    @Override
    public long countByError(Sample sample) throws IOException, InterruptedException {
        return Long.parseLong(new JsonFields(Files.readAllBytes(run("dlq list " + sample.topic() + " --json")))
                .all("count")
                .get(0));
    }

    @Override
    public void redrive(Sample sample) throws IOException, InterruptedException {
        run("dlq retry " + sample.topic() + " --error " + ERROR + " --rate 1000000");
    }

    @Override
    public void backUp() throws IOException, InterruptedException {
        run("backup");
    }

    @Override
    public CellRound.Timed restoring(Sample sample) throws Exception {
        String name = sample.topic();
        try (TernMQ source = MatrixLoad.embedded(directory.resolve(name))) {
            var filled = new JavaColumn(source);
            filled.create(sample);
            filled.send(sample);
            filled.backUp();
        }
        return () -> {
            run("restore " + name + "/backups --data " + name + "/restored");
            return () -> {
                try (TernMQ restored = TernMQ.open("file:" + directory.resolve(name + "/restored"))) {
                    Deliveries deliveries = Deliveries.ofAll(sample);
                    new JavaColumn(restored).list(Listing.REPLAY, sample, 0, deliveries);
                    deliveries.verify();
                }
            };
        };
    }

    /** Returns the file that has the command's output. */
    private Path run(String arguments) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process command = new ProcessBuilder(
                        Stream.concat(Stream.of(program.toString()), Stream.of(arguments.split(" ", -1)))
                                .toList())
                .directory(directory.toFile())
                .redirectInput(directory.resolve("in").toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        if (command.waitFor() != 0) {
            throw new IOException("tern " + arguments + ": " + Files.readString(err));
        }
        return out;
    }
}

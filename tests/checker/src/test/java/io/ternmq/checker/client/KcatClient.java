package io.ternmq.checker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** librdkafka with its defaults, as kcat. Its producer is not idempotent, and has many requests in flight. */
public final class KcatClient implements Client {
    /** By itself, a producer would retry for five minutes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<String> common;
    private final Path directory;
    private final Codec codec;

    /** @param directory for temporary files */
    public KcatClient(List<String> hosts, Optional<Login> login, Path directory, Codec codec) {
        this.codec = codec;
        this.directory = directory;
        common = new ArrayList<>(List.of("kcat", "-b", KafkaClient.addresses(hosts)));
        login.ifPresent(who -> common.addAll(List.of(
                "-Xsecurity.protocol=SASL_PLAINTEXT",
                "-Xsasl.mechanism=PLAIN",
                "-Xsasl.username=" + who.user(),
                "-Xsasl.password=" + who.secret())));
    }

    private ProcessBuilder command(String... arguments) {
        return new ProcessBuilder(
                        Stream.concat(common.stream(), Stream.of(arguments)).toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    @Override
    public Set<Field> fields() {
        return EnumSet.of(Field.KEY);
    }

    @Override
    public Set<Feature> features() {
        return EnumSet.of(Feature.BATCHES);
    }

    @Override
    public Outcome outcomeOf(Throwable failure) {
        return Outcome.UNKNOWN;
    }

    @Override
    public Receipt send(Outgoing message) throws IOException, InterruptedException {
        return sendBatch(List.of(message)).get(0);
    }

    /** The messages must have one topic, and keys. */
    @Override
    public List<Receipt> sendBatch(List<Outgoing> messages) throws IOException, InterruptedException {
        produce(
                messages.get(0).topic(),
                messages.stream()
                        .map(message -> message.keys().get(0) + ":" + message.body())
                        .toList());
        return Collections.nCopies(messages.size(), Receipt.EMPTY);
    }

    /** @param lines each is {@code KEY:VALUE} */
    public void produce(String topic, List<String> lines) throws IOException, InterruptedException {
        Path input = Files.write(Files.createTempFile(directory, "kcat", ".txt"), lines);
        try {
            run(command("-P", "-Xcompression.codec=" + codec.setting(), "-t", topic, "-K:", "-l", input.toString()));
        } finally {
            Files.delete(input);
        }
    }

    /** Returns all values, each partition's in order. */
    public List<String> read(String topic) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "kcat", ".txt");
        try {
            run(command("-C", "-t", topic, "-e", "-q").redirectOutput(output.toFile()));
            return Files.readAllLines(output);
        } finally {
            Files.delete(output);
        }
    }

    private static void run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException("kcat failed or timed out");
            }
        } finally {
            process.destroyForcibly();
        }
    }

    /** Restarts kcat whenever an error ends it. */
    @Override
    public void subscribe(Subscriber subscriber) {
        Loop.forever(subscriber.group(), () -> {
            Process consumer = command(
                            "-Xauto.offset.reset=earliest",
                            "-E",
                            "-q",
                            "-u",
                            "-f",
                            "%k:%s\\n",
                            "-G",
                            subscriber.group(),
                            subscriber.topic())
                    .start();
            try (BufferedReader output = consumer.inputReader(UTF_8)) {
                output.lines()
                        .map(line -> line.split(":", 2))
                        .forEach(parts -> subscriber.handle(new Subscriber.Delivery(
                                parts[1], Map.of(Field.KEY, parts[0]), "", -1, Time.nowMicros())));
            }
            throw new IOException("kcat exited with " + consumer.waitFor());
        });
    }
}

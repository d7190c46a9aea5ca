package io.ternmq.server.cli;

import io.ternmq.cli.terminal.Console;
import io.ternmq.kafka.KafkaRehearsal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Runs the common commands and Kafka's requests from one JVM, while the launcher records what this JVM and a server load
 * and compile. The nodes of a cluster lead in turn, so that the recorded one runs the code of both roles.
 */
public final class Rehearsal {
    /** Enough for batches, and for several pages. */
    private static final int LINE_COUNT = 5_000;

    /** The launcher's choice. It decides how hot the recorded methods count as. */
    private static final int RECORD_COUNT = Integer.getInteger("tern.rehearsal.records", 400);

    private static final Duration DURATION_MAX = Duration.ofMinutes(2).plusMillis(20L * RECORD_COUNT);

    private static final String HOST = "127.0.0.1:";

    private Rehearsal() {}

    /** @param arguments the broker port of a server, or of each node of a cluster, that has no other purpose */
    public static void main(String[] arguments) throws InterruptedException {
        // The launcher waits for this program, which must therefore end even if a step hangs or throws.
        var _ = Thread.ofPlatform().start(() -> rehearseEach(arguments)).join(DURATION_MAX);
        System.exit(0);
    }

    private static void rehearseEach(String[] ports) {
        for (String port : ports) {
            if (ports.length > 1) {
                run("cluster transfer " + HOST + port, port);
            }
            rehearse(port);
        }
    }

    private static void rehearse(String port) {
        String lines = "lines-" + port;
        String records = "records-" + port;
        for (String command : List.of(
                "topic create " + lines + " --partitions 1",
                "pub " + lines,
                "list " + lines + " --max " + LINE_COUNT,
                "sub " + lines + " --from earliest --wait 5s --count " + LINE_COUNT,
                "sub " + lines + " --group rehearsal --wait 5s --count " + LINE_COUNT,
                "topic create " + records + " --partitions 1")) {
            run(command, port);
        }
        try {
            KafkaRehearsal.run(Integer.parseInt(port) - ServerFlag.KAFKA_DISTANCE, records, RECORD_COUNT);
        } catch (IOException e) { // the environment may turn Kafka's port off, or require a login
            Console.system().err().println("Kafka's requests were not rehearsed: " + e);
        }
    }

    private static void run(String command, String port) {
        Console system = Console.system();
        byte[] lines = "a line of the rehearsal\n".repeat(LINE_COUNT).getBytes(StandardCharsets.UTF_8);
        var console =
                new Console(new ByteArrayInputStream(lines), system.out(), system.err(), false, false, system.reader());
        var _ = Main.run(List.of((command + " --connect " + HOST + port).split(" ", -1)), console);
    }
}

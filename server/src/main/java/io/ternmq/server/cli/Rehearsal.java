package io.ternmq.server.cli;

import io.ternmq.cli.terminal.Console;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs the common commands in one JVM, so that the launcher's archive of loaded classes serves them all. */
public final class Rehearsal {
    /** Enough for batches, and for several pages. */
    private static final int LINE_COUNT = 5_000;

    private Rehearsal() {}

    /** @param arguments the address of a server that has no other purpose */
    public static void main(String[] arguments) {
        Console system = Console.system();
        byte[] lines = "a line of the rehearsal\n".repeat(LINE_COUNT).getBytes(StandardCharsets.UTF_8);
        var console =
                new Console(new ByteArrayInputStream(lines), system.out(), system.err(), false, false, system.reader());
        for (String command : List.of(
                "topic create rehearsal --partitions 1",
                "pub rehearsal",
                "list rehearsal --max " + LINE_COUNT,
                "sub rehearsal --from earliest --wait 5 --count " + LINE_COUNT,
                "sub rehearsal --group rehearsal --wait 5 --count " + LINE_COUNT)) {
            String words = command + " --connect " + arguments[0];
            var _ = Main.run(List.of(words.split(" ", -1)), console);
        }
        System.exit(0);
    }
}

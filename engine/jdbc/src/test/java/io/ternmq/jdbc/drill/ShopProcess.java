package io.ternmq.jdbc.drill;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.LongConsumer;

/** A {@link Shop} in a process of its own, which can be killed and stopped. */
final class ShopProcess implements AutoCloseable {

    private static final String SOLD = "sold ";

    private final Process process;

    ShopProcess(String url, long first, LongConsumer sold) {
        try {
            process = new ProcessBuilder(List.of(
                            System.getProperty("java.home") + "/bin/java",
                            "-Xmx64m",
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Shop.class.getName(),
                            url,
                            Long.toString(first)))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread reader = new Thread(() -> read(sold), "reading");
        reader.setDaemon(true);
        reader.start();
    }

    /** A line that the kill has cut off is not counted: the newline comes last. */
    private void read(LongConsumer sold) {
        try (BufferedReader lines = process.inputReader()) {
            StringBuilder line = new StringBuilder();
            for (int c = lines.read(); c >= 0; c = lines.read()) {
                if (c != '\n') {
                    line.append((char) c);
                } else {
                    if (line.indexOf(SOLD) == 0) {
                        sold.accept(Long.parseLong(line.substring(SOLD.length())));
                    }
                    line.setLength(0);
                }
            }
        } catch (IOException killed) {
            // what was read counts
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** As {@code kill -9} does. */
    void kill() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void stop() {
        signal("-STOP");
    }

    void goOn() {
        signal("-CONT");
    }

    private void signal(String name) {
        try {
            new ProcessBuilder("sh", "-c", "kill " + name + " " + process.pid())
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        kill();
    }
}

package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.startup.OpenQueue;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Measures what every user pays at the start: opening an embedded queue in a fresh JVM, and downloading the console.
 * <pre>
 *   --tern DIR   --work DIR   --runs 5
 * </pre>
 */
public final class FootprintBench {
    private static final int HTTP_PORT = 8_080;
    private static final Pattern LINK = Pattern.compile("(?:src|href)=\"([^\"]+)\"");

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final int runs;

    public FootprintBench(Options options, PrintStream out) {
        this.out = out;
        this.work = options.directory("work");
        this.tern = options.directory("tern");
        this.runs = options.positiveCount("runs", 5);
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        double[] classes = new double[runs];
        double[] ms = new double[runs];
        for (int run = 0; run < runs; run++) {
            String[] result = openQueue();
            classes[run] = Double.parseDouble(result[0]);
            ms[run] = Double.parseDouble(result[1]);
        }
        out.println(new JsonLine()
                .put("tool", "footprint")
                .put("open_classes", Median.of(classes))
                .put("open_ms", Median.of(ms))
                .put("console_kb", consoleBytes() / 1e3));
        out.flush();
        return 0;
    }

    private String[] openQueue() throws IOException, InterruptedException {
        Path data = Files.createTempDirectory(work, "engine-");
        Path probe = Path.of(URI.create(OpenQueue.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        tern.resolve("lib") + "/*" + File.pathSeparator + probe,
                        OpenQueue.class.getName(),
                        "file:" + data)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IOException("the queue did not open: " + output);
        }
        return output.substring(output.lastIndexOf('\n') + 1).split(" ", -1);
    }

    /** Counts the first page, the files that it links, and the chart library, which a script loads. */
    private long consoleBytes() throws IOException, InterruptedException {
        Server server = new TernMq(tern, work).start(Flush.ASYNC);
        try (server) {
            Ports.awaitListening(HTTP_PORT);
            byte[] page = download("");
            List<String> links = LINK.matcher(new String(page, StandardCharsets.UTF_8))
                    .results()
                    .map(link -> link.group(1))
                    .distinct()
                    .toList();
            long bytes = page.length;
            for (String link : links) {
                bytes += download(link).length;
                if (link.endsWith("/uplot.css")) {
                    bytes += download(link.replace(".css", ".js")).length;
                }
            }
            return bytes;
        }
    }

    private static byte[] download(String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + HTTP_PORT + "/" + path).toURL().openStream()) {
            return body.readAllBytes();
        }
    }
}

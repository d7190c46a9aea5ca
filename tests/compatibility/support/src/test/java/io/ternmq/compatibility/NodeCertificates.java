package io.ternmq.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Certificates of a cluster's nodes, made by the commands that its page in the docs shows. */
final class NodeCertificates {
    private static final Path PAGE = Path.of("../../../docs/operate/cluster-tls.md");
    private static final Pattern COMMANDS = Pattern.compile("```bash\\n(openssl req .*?)```", Pattern.DOTALL);
    /** A node whose clock is behind takes no certificate that is newer. */
    private static final Duration AGE = Duration.ofDays(1);

    private static final int COMMAND_NOT_FOUND = 127;
    private static final String SHOWN_NODES = "10.0.0.1 10.0.0.2 10.0.0.3";

    private final Path folder;

    private NodeCertificates(Path folder) {
        this.folder = folder;
    }

    static NodeCertificates make(Path folder, List<String> hosts) throws IOException {
        Matcher commands = COMMANDS.matcher(Files.readString(PAGE));
        if (!commands.find() || !commands.group(1).contains(SHOWN_NODES)) {
            throw new IllegalStateException(PAGE + ": no commands that make certificates for " + SHOWN_NODES);
        }
        Files.createDirectories(folder);
        var builder = new ProcessBuilder("bash", "-ec", commands.group(1).replace(SHOWN_NODES, String.join(" ", hosts)))
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(FakeClock.environment(AGE.negated()));
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.onExit().join().exitValue();
        assumeTrue(status != COMMAND_NOT_FOUND, "openssl is not installed");
        if (status != 0) {
            throw new IOException(said);
        }
        return new NodeCertificates(folder.toAbsolutePath().normalize());
    }

    Map<String, String> settings(String host) {
        return Map.of(
                "cluster.tls-certificate", folder.resolve(host + ".pem").toString(),
                "cluster.tls-key", folder.resolve(host + ".key").toString(),
                "cluster.tls-authorities", folder.resolve("authority.pem").toString());
    }
}

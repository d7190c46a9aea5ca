package io.ternmq.s3;

import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A private SeaweedFS with its S3 gateway, on the loopback address. */
final class SeaweedFs implements AutoCloseable {
    private static final List<String> PORTS = List.of("master", "volume", "filer", "s3");

    private final Process process;
    private final int port = FreePorts.take();

    SeaweedFs(Path folder, String accessKey, String secretKey) throws IOException {
        Path config = Files.writeString(folder.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}""".formatted(accessKey, secretKey));
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "server",
                "-dir=" + Files.createDirectory(folder.resolve("weed")),
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-master.raftHashicorp",
                "-volume.max=32",
                "-volume.preStopSeconds=0",
                "-filer.localSocket=" + folder.resolve("filer.sock"),
                "-s3",
                "-s3.config=" + config,
                "-s3.localSocket=" + folder.resolve("s3.sock"),
                "-s3.port.iceberg=0"));
        for (String part : PORTS) {
            command.add("-" + part + ".port.grpc=" + FreePorts.take());
            command.add("-" + part + ".port=" + (part.equals("s3") ? port : FreePorts.take()));
        }
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("weed.log").toFile())
                .start();
    }

    static boolean isInstalled() {
        return SearchPath.find("weed").isPresent();
    }

    String origin() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

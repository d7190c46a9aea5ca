package io.ternmq.s3;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A private SeaweedFS with its S3 gateway, on the loopback address. */
final class SeaweedFs implements AutoCloseable {
    private static final List<String> PORTS = List.of("master", "volume", "filer", "s3");

    private final Process process;
    private final int port;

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
        List<ServerSocket> free = new ArrayList<>();
        for (String part : PORTS) {
            for (String suffix : List.of(".port.grpc=", ".port=")) {
                free.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
                command.add("-" + part + suffix + free.get(free.size() - 1).getLocalPort());
            }
        }
        port = free.get(free.size() - 1).getLocalPort();
        for (ServerSocket socket : free) {
            socket.close();
        }
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("weed.log").toFile())
                .start();
    }

    static boolean isInstalled() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "weed")));
    }

    String origin() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

package io.ternmq.compatibility;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A server process, or the processes of a cluster, with every protocol switched on. */
public final class ServerGroup implements AutoCloseable {
    private final List<ServerProcess> servers;
    private int externalPort;

    /** The addresses of one server, each as {@code host:port}. */
    public record Endpoints(String remoting, String grpc, String mqtt, String http) {}

    private ServerGroup(List<ServerProcess> servers) {
        this.servers = servers;
    }

    public static ServerGroup standalone(Map<String, String> settings) {
        return new ServerGroup(List.of(ServerProcess.start(withPorts(settings))));
    }

    /** A server whose remoting and gRPC clients reach only its external ports: it does not listen where it advertises. */
    public static ServerGroup behindOneAddress(Map<String, String> settings) throws IOException {
        int port = ReservedPorts.take();
        var group = new ServerGroup(List.of(ServerProcess.startBehind(port, withPorts(settings))));
        group.externalPort = port;
        return group;
    }

    public static ServerGroup cluster(int nodes, Map<String, String> settings) {
        return new ServerGroup(ServerProcess.startCluster(nodes, withPorts(settings)));
    }

    private static Map<String, String> withPorts(Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.put("mqtt.port", ServerProcess.OWN_PORT);
        all.put("http.port", ServerProcess.OWN_PORT);
        return all;
    }

    public List<Endpoints> endpoints() {
        return servers.stream()
                .map(server -> new Endpoints(
                        externalPort == 0 ? server.address() : "127.0.0.1:" + externalPort,
                        externalPort == 0 ? server.grpcAddress() : "127.0.0.1:" + (externalPort - 1),
                        "127.0.0.1:" + server.mqttPort(),
                        "127.0.0.1:" + server.httpPort()))
                .toList();
    }

    /** Returns the first server's HTTP token; empty if it needs none. */
    public String ownerToken() throws IOException {
        return externalPort == 0
                ? ""
                : Files.readString(servers.get(0).log().resolveSibling("data/http-token"))
                        .strip();
    }

    /** Runs the command line, and returns what it printed. */
    public String tern(Map<String, String> environment, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(servers.get(0).launcher());
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("tern " + String.join(" ", arguments) + ": " + output.strip());
        }
        return output;
    }

    public String kafkaAddress() {
        return servers.get(0).kafkaAddress();
    }

    /** Kills one server after the other, and starts it with these settings. */
    public void restart(Map<String, String> settings) {
        for (ServerProcess server : servers) {
            server.kill();
            server.startAgain(settings);
        }
    }

    /** Returns the output of all servers. */
    public String logs() throws IOException {
        var logs = new StringBuilder();
        for (ServerProcess server : servers) {
            logs.append(Files.readString(server.log()));
        }
        return logs.toString();
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
    }
}

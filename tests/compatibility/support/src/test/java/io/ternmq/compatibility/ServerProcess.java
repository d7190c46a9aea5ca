package io.ternmq.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A TernMQ server as users run it: a process of its own with a folder of its own, on a free port of the loopback address. It can be
 * stopped, killed and started again on the same folder and port.
 */
final class ServerProcess implements AutoCloseable {
    private static final Path SERVER_TARGET =
            Path.of(System.getProperty("ternmq.server.target", "../../../server/target"));
    /** The distribution of an earlier version that servers start with until {@link #upgrade}; empty for none. */
    private static final String BEFORE = System.getProperty("ternmq.server.before", "");

    private static final String LAUNCHER_BEFORE = Path.of(BEFORE, "bin", "tern").toString();

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    /** Several start at once, and wait for each other. */
    private static final Duration CLUSTER_START_TIMEOUT = Duration.ofMinutes(4);

    private static final Pattern BEHIND = Pattern.compile("\"behind\": ?([1-9]\\d{2,}|null)|silent");

    /** For processes that live for seconds. */
    static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    private static final String LOOPBACK = "127.0.0.1";
    private static final int NODE_PORT = 10_911;
    private static final String MQTT_PORT = "mqtt.port";
    private static final String HTTP_PORT = "http.port";

    /** As the value of an MQTT or HTTP port setting: each server gets a free port. */
    static final String OWN_PORT = "own";

    /** The launcher's variables that can stand among the settings, with their options for a start without it. */
    private static final Map<String, String> MEMORY_OPTIONS =
            Map.of("TERN_HEAP", "-Xmx", "TERN_DIRECT", "-XX:MaxDirectMemorySize=");

    private final List<String> command;
    private final Path folder;
    private final String host;
    private final int port;
    private Process process;
    private Optional<NodeDisk> disk = Optional.empty();

    private ServerProcess(List<String> command, Path folder, String host, int port) throws IOException {
        this.command = new ArrayList<>(command);
        this.folder = folder;
        this.host = host;
        this.port = port;
        this.process = launch(command, folder);
    }

    /** A server with these settings. A scenario that needs one is left out when the run is pointed at a broker from outside. */
    static ServerProcess start(Map<String, String> settings) {
        Assumptions.assumeFalse(SharedBroker.isOutside(), "needs a server of its own");
        try {
            Path folder = newFolder("server");
            int port = ReservedPorts.take(shards(settings));
            List<String> command = command(folder, port, ownPorts(settings));
            var server = new ServerProcess(command, folder, LOOPBACK, port);
            server.awaitReady();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * A server with an external address at this loopback port, and its gRPC port just below. It does not listen where
     * it advertises, so a client that leaves the external address fails.
     */
    static ServerProcess startBehind(int externalPort, Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.putIfAbsent("access", "off");
        all.put("server.advertise", "127.0.0.2");
        all.put("external.address", LOOPBACK + ":" + externalPort);
        all.put("external.port", Integer.toString(externalPort));
        all.put("external.grpc-port", Integer.toString(externalPort - 1));
        try {
            all.putIfAbsent("external.kafka-port", Integer.toString(ReservedPorts.take()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ServerProcess server = start(all);
        Waiting.soon().until(() -> server.accepts(externalPort - 1));
        return server;
    }

    /** So many servers that are one cluster, each a member that serves clients. */
    static List<ServerProcess> startCluster(int count, Map<String, String> settings) {
        Assumptions.assumeFalse(SharedBroker.isOutside(), "needs servers of its own");
        try {
            var ports = new ArrayList<Integer>();
            for (int i = 0; i < count; i++) {
                ports.add(ReservedPorts.take(shards(settings), settings.containsKey("cluster.follower-reads") ? 4 : 1));
            }
            String nodes = ports.stream().map(port -> LOOPBACK + ":" + port).collect(Collectors.joining(","));
            var certificates = NodeCertificates.make(newFolder("certificates"), List.of(LOOPBACK));
            var servers = new ArrayList<ServerProcess>();
            for (int port : ports) {
                Path folder = newFolder("node");
                List<String> command =
                        command(folder, port, inCluster(nodes, certificates.settings(LOOPBACK), ownPorts(settings)));
                servers.add(new ServerProcess(command, folder, LOOPBACK, port));
            }
            return whenReady(servers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The same on machines of their own, as it were: all with the same ports.
     *
     * @param diskMib how large the disk of each node is; 0 for this machine's
     */
    static List<ServerProcess> startCluster(int count, NodeNetwork network, int diskMib, Map<String, String> settings) {
        try {
            List<String> hosts =
                    IntStream.range(0, count).mapToObj(network::host).toList();
            String nodes = hosts.stream().map(host -> host + ":" + NODE_PORT).collect(Collectors.joining(","));
            var certificates = NodeCertificates.make(newFolder("certificates"), hosts);
            var servers = new ArrayList<ServerProcess>();
            for (int i = 0; i < count; i++) {
                Path folder = newFolder("node");
                Optional<NodeDisk> disk =
                        diskMib == 0 ? Optional.empty() : Optional.of(NodeDisk.mount(folder.resolve("data"), diskMib));
                var command = new ArrayList<>(network.enter(i));
                command.addAll(
                        command(folder, NODE_PORT, inCluster(nodes, certificates.settings(network.host(i)), settings)));
                command.addAll(List.of("--host", network.host(i)));
                if (!settings.containsKey("access")) {
                    command.addAll(List.of("--set", "access=off"));
                }
                var server = new ServerProcess(command, folder, network.host(i), NODE_PORT);
                server.disk = disk;
                servers.add(server);
            }
            return whenReady(servers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int shards(Map<String, String> settings) {
        return Integer.parseInt(settings.getOrDefault("cluster.shards", settings.getOrDefault("server.shards", "1")));
    }

    private static Map<String, String> ownPorts(Map<String, String> settings) throws IOException {
        var own = new HashMap<>(settings);
        for (String setting : List.of(MQTT_PORT, HTTP_PORT)) {
            if (OWN_PORT.equals(settings.get(setting))) {
                own.put(setting, Integer.toString(ReservedPorts.take(shards(settings))));
            }
        }
        return own;
    }

    private static List<ServerProcess> whenReady(List<ServerProcess> servers) {
        try {
            // A new node accepts connections, and closes them, long before the cluster is bootstrapped.
            Waiting.within(CLUSTER_START_TIMEOUT).until(() -> {
                servers.forEach(ServerProcess::requireAlive);
                return servers.stream().allMatch(server -> server.output().contains(" is ready"));
            });
            servers.forEach(ServerProcess::awaitReady);
            return servers;
        } catch (RuntimeException e) {
            servers.forEach(ServerProcess::close);
            throw new IllegalStateException(
                    "the cluster did not start: "
                            + servers.stream().map(ServerProcess::output).toList(),
                    e);
        }
    }

    private void requireAlive() {
        if (!process.isAlive()) {
            throw new IllegalStateException("the server ended with " + process.exitValue() + ": " + output());
        }
    }

    private String output() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> inCluster(
            String nodes, Map<String, String> certificates, Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.putAll(certificates);
        all.put("cluster.nodes", nodes);
        all.put("http.enabled", Boolean.toString(settings.containsKey(HTTP_PORT)));
        return all;
    }

    private static Path newFolder(String name) throws IOException {
        return Files.createTempDirectory(Files.createDirectories(Path.of("target", "servers")), name);
    }

    String address() {
        return host + ":" + port;
    }

    String host() {
        return host;
    }

    int port() {
        return port;
    }

    /** Reads a file of its data directory. */
    String text(String file) throws IOException {
        return Files.readString(folder.resolve("data").resolve(file));
    }

    /** Where MQTT clients connect, if that was set. */
    int mqttPort() {
        return configuredPort(MQTT_PORT);
    }

    int httpPort() {
        return configuredPort(HTTP_PORT);
    }

    private int configuredPort(String setting) {
        return command.stream()
                .filter(part -> part.startsWith(setting + "="))
                .mapToInt(part -> Integer.parseInt(part.substring(setting.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    String kafkaAddress() {
        return host + ":" + (port - 5);
    }

    /** Where gRPC clients connect. */
    String grpcAddress() {
        return host + ":" + (port - 1);
    }

    /** Where the broker is asked directly. */
    String brokerAddress() {
        return address();
    }

    /** What a file of its data folder says, as names and values. */
    Properties properties(String file) throws IOException {
        var properties = new Properties();
        try (Reader reader = Files.newBufferedReader(folder.resolve("data").resolve(file))) {
            properties.load(reader);
        }
        return properties;
    }

    /** Ends it as an operator would and waits until it has ended. */
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    /** Ends it without a chance to write another byte (SIGKILL). */
    void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Nothing of it runs until {@link #thaw} (SIGSTOP). */
    void freeze() {
        signal("STOP");
    }

    void thaw() {
        signal("CONT");
    }

    private void signal(String name) {
        try {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Where its data is, if that is a disk of its own. */
    NodeDisk disk() {
        return disk.orElseThrow();
    }

    /** What it has said. */
    Path log() {
        return folder.resolve("log");
    }

    /** Where its log's segments are. */
    Path segments() {
        return folder.resolve("data").resolve("shard-0").resolve("log");
    }

    /** Starts it again after {@link #stop} or {@link #kill}. */
    void startAgain() {
        startAgain(Map.of());
    }

    /** Starts it again after {@link #stop} or {@link #kill}, this once with other settings besides. */
    void startAgain(Map<String, String> settings) {
        if (process.isAlive()) {
            throw new IllegalStateException("still runs: " + process.pid());
        }
        try {
            var commandNow = new ArrayList<>(command);
            settings.forEach((key, value) -> commandNow.addAll(List.of("--set", key + "=" + value)));
            process = launch(commandNow, folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitReady();
    }

    /** Starts it again after {@link #stop} or {@link #kill}, with a clock that is ahead by so much, or behind. Needs {@code faketime}. */
    void startAgain(Duration ahead) throws IOException {
        var commandNow = new ArrayList<>(List.of("env"));
        FakeClock.environment(ahead).forEach((name, value) -> commandNow.add(name + "=" + value));
        commandNow.addAll(command);
        process = launch(commandNow, folder);
        awaitReady();
    }

    /** Waits until all nodes of its cluster answer and have nearly all batches, so that another one may fail. */
    void awaitNobodyBehind(Duration longest) {
        Waiting.within(longest)
                .ignoreExceptions()
                .until(() -> !BEHIND.matcher(cluster("status", "--json")).find());
    }

    /**
     * Runs {@code tern cluster} as an operator would, through this node.
     *
     * @return what it printed
     */
    String cluster(String... arguments) throws IOException {
        Path settings = folder.resolve("settings");
        Files.write(
                settings,
                command.stream().filter(part -> part.startsWith("cluster.tls-")).toList());
        var whole = new ArrayList<>(launcher());
        whole.add("cluster");
        whole.addAll(List.of(arguments));
        whole.addAll(List.of("--node", address(), "--config", settings.toString()));
        var builder = new ProcessBuilder(whole).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", Jdk.own().home().toString());
        Process ended = builder.start();
        String said = new String(ended.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (ended.onExit().join().exitValue() != 0) {
            throw new IOException("tern cluster " + String.join(" ", arguments) + ": " + said.strip());
        }
        return said;
    }

    /** The words that run {@code tern}. */
    List<String> launcher() {
        return command.subList(0, command.indexOf("server"));
    }

    /** Switches to the version under test at the next start. */
    void upgrade() throws IOException {
        int at = command.indexOf(LAUNCHER_BEFORE);
        if (!BEFORE.isEmpty() && at >= 0) {
            command.remove(at);
            command.addAll(at, ownLauncher());
        }
    }

    private static List<String> ownLauncher() throws IOException {
        return Distribution.launcher(Jdk.own()).orElse(classesCommand(Jdk.own()));
    }

    /** How much memory the process occupies, in bytes. Linux only. */
    long residentBytes() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status"))) {
            if (line.startsWith("VmRSS:")) {
                return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
            }
        }
        throw new IllegalStateException("no VmRSS of process " + process.pid());
    }

    /** Ends it and deletes its data, but not its log. */
    @Override
    public void close() {
        letDiskGoOn();
        kill();
        closeDisk();
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (NoSuchFileException neverStarted) {
            // An exception would hide why it did not start, and leave the other nodes running.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Nobody can end a process that waits for it. */
    void letDiskGoOn() {
        try {
            if (disk.isPresent()) {
                disk.get().goOn();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void closeDisk() {
        try {
            if (disk.isPresent()) {
                disk.get().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isNode(List<String> command) {
        return command.stream().anyMatch(part -> part.startsWith("cluster.nodes="));
    }

    private void awaitReady() {
        Duration timeout = isNode(command) ? CLUSTER_START_TIMEOUT : START_TIMEOUT;
        try {
            Waiting.within(timeout).until(() -> {
                requireAlive();
                return accepts(port) && accepts(port - 1) && accepts(lastShardPort());
            });
        } catch (RuntimeException | Error late) {
            kill(); // the caller has nothing to close yet
            throw late;
        }
    }

    /** A single server opens its shards one after the other. */
    private int lastShardPort() {
        return command.stream()
                .filter(part -> part.startsWith("server.shards=") && !isNode(command))
                .mapToInt(part -> port + ReservedPorts.SHARD_DISTANCE * (Integer.parseInt(part.split("=", -1)[1]) - 1))
                .max()
                .orElse(port);
    }

    private boolean accepts(int atPort) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, atPort), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static Process launch(List<String> command, Path folder) throws IOException {
        File log = folder.resolve("log").toFile();
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        builder.environment().put("JAVA_HOME", Jdk.own().home().toString());
        // Not for single servers, whose resident memory is measured.
        String pages = isNode(command) ? " " + System.getProperty("jvm.pages", "") : "";
        // The tests' memory limits are those of a small machine.
        String cores = Runtime.getRuntime().availableProcessors() > 3 ? " -XX:ActiveProcessorCount=3" : "";
        String options = QUICK_COMPILER + " -XX:-BytecodeVerificationRemote" + pages + cores;
        builder.environment().put("TERN_JAVA_OPTS", options);
        return builder.start();
    }

    private static List<String> command(Path folder, int port, Map<String, String> settings) throws IOException {
        var command = new ArrayList<>(BEFORE.isEmpty() ? ownLauncher() : List.of(LAUNCHER_BEFORE));
        command.add("server");
        command.addAll(List.of("--data", folder.resolve("data").toString(), "--port", Integer.toString(port)));
        settings.forEach((key, value) -> {
            if (MEMORY_OPTIONS.containsKey(key)) {
                String option = MEMORY_OPTIONS.get(key);
                command.replaceAll(part -> part.startsWith(option) ? option + value : part);
                command.addAll(0, List.of("env", key + "=" + value));
            } else {
                command.addAll(List.of("--set", key + "=" + value));
            }
        });
        return command;
    }

    /** For builds without a distribution. */
    private static List<String> classesCommand(Jdk jdk) throws IOException {
        var command = new ArrayList<String>();
        command.add(jdk.command());
        command.addAll(
                List.of("-XX:+UseSerialGC", QUICK_COMPILER, "-Xmx128m", "-XX:MaxDirectMemorySize=96m", "-Xss512k"));
        command.addAll(List.of("--add-opens", "java.base/jdk.internal.misc=ALL-UNNAMED"));
        command.addAll(List.of("--add-opens", "java.base/java.nio=ALL-UNNAMED"));
        command.add("-Dio.netty.tryReflectionSetAccessible=true");
        command.add("-Dcom.google.protobuf.use_unsafe_pre22_gencode=true");
        command.addAll(List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of("-cp", classPath(SERVER_TARGET), "io.ternmq.server.cli.Main"));
        return command;
    }

    /** The server's own class path, which its module writes down when it is built: nothing of the clients' is on it. */
    private static String classPath(Path target) throws IOException {
        return target.resolve("classes").toAbsolutePath()
                + File.pathSeparator
                + Files.readString(target.resolve("runtime-classpath")).strip();
    }
}

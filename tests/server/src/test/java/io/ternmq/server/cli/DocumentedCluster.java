package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.client.json.JsonObject;
import io.ternmq.server.NodePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Runs the commands of the manual as they are written, with free ports and a temporary directory. Nodes are numbered from 1 by their
 * documented ports, 10911 to 13911. Remembers every acknowledged message.
 */
final class DocumentedCluster implements AutoCloseable {
    /** How often procedures are repeated, or 0 for their short forms; set by {@code bench/soak --cluster}. */
    static final int SOAK_ROUNDS = Integer.getInteger("ternmq.cluster.rounds", 0);

    private static final Path DOCS = Path.of("..", "..", "docs", "operate");
    private static final List<String> PAGES = List.of("cluster.md", "scaling.md", "nodes.md", "cluster-tls.md");
    private static final Pattern PORT = Pattern.compile("\\b1([0-3])911\\b");
    private static final Pattern BODY = Pattern.compile("order-\\d+-end");

    private final Path directory;
    private final int shards;
    private final boolean forks;
    private final List<Integer> ports;
    private final Map<Integer, TestNode> running = new TreeMap<>();
    private final Map<Integer, String> commands = new HashMap<>();
    private final Set<String> acknowledged = new HashSet<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final CommandRun tern = new CommandRun();
    private int sequence;
    private String authorization = "";

    /** Returns a cluster whose nodes are processes. */
    static DocumentedCluster forked(Path directory, int shards) throws IOException {
        return new DocumentedCluster(directory, shards, true);
    }

    /** For tests whose long forms kill nodes with SIGKILL. */
    static DocumentedCluster forkedInSoak(Path directory, int shards) throws IOException {
        return new DocumentedCluster(directory, shards, SOAK_ROUNDS > 0);
    }

    /** The nodes run in this JVM. */
    DocumentedCluster(Path directory, int shards) throws IOException {
        this(directory, shards, false);
    }

    private DocumentedCluster(Path directory, int shards, boolean forks) throws IOException {
        this.forks = forks;
        this.directory = directory;
        this.shards = shards;
        this.ports = NodePorts.find(4);
    }

    /** @return the lines of the first command block after this text */
    static List<String> documented(String text) throws IOException {
        var docs = new StringBuilder();
        for (String page : PAGES) {
            docs.append(Files.readString(DOCS.resolve(page)));
        }
        assertThat(docs).contains(text);
        int begin = docs.indexOf("```bash\n", docs.indexOf(text)) + "```bash\n".length();
        return docs.substring(begin, docs.indexOf("```", begin)).lines().toList();
    }

    /** Runs a block: servers start side by side, other commands wait for them and must succeed. */
    void follow(String text) throws Exception {
        for (String command : documented(text)) {
            if (command.startsWith("tern server")) {
                var _ = start(command);
            } else {
                awaitReady();
                succeed(command);
            }
        }
        awaitReady();
    }

    private void awaitReady() throws Exception {
        for (TestNode node : running.values()) {
            node.awaitReady();
        }
    }

    /** Retries, because a busy machine may be in an election at any time. */
    void succeed(String command) {
        await(command)
                .atMost(TestNode.TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(run(command)).as(tern.err()).isZero());
    }

    /** @return the exit status */
    int run(String command) {
        return tern.run(arguments(command).toArray(String[]::new));
    }

    /** @return what the last command printed */
    String output() {
        return tern.out() + tern.err();
    }

    private List<String> arguments(String command) {
        String local = PORT.matcher(command)
                .replaceAll(port -> ports.get(Integer.parseInt(port.group(1))).toString());
        var words = new ArrayList<>(List.of(local.split(" +")));
        for (int i = 1; i < words.size(); i++) {
            if (List.of("--data", "--save", "--credentials", "--config").contains(words.get(i - 1))) {
                words.set(i, directory.resolve(words.get(i)).toString());
            }
        }
        return words.subList(1, words.size());
    }

    TestNode start(String command) throws IOException {
        return start(command, () -> false);
    }

    /** @param interrupted aborts the start of a node that runs in this JVM */
    TestNode start(String command, BooleanSupplier interrupted) throws IOException {
        Matcher port = PORT.matcher(command.substring(command.indexOf("--port")));
        assertThat(port.find()).isTrue();
        int number = Integer.parseInt(port.group(1)) + 1;
        List<String> all = arguments(
                command + (shards > 1 && command.contains("--cluster") ? " --set cluster.shards=" + shards : ""));
        List<String> arguments = all.subList(1, all.size());
        TestNode node = forks
                ? new TestNode.Forked(arguments, directory.resolve("n" + number + "-" + sequence++ + ".log"))
                : new TestNode.InProcess(arguments, interrupted);
        running.put(number, node);
        commands.put(number, command);
        return node;
    }

    /** Starts a node with its last command. */
    TestNode restart(int node) throws IOException {
        return start(commands.get(node));
    }

    TestNode node(int node) {
        return running.get(node);
    }

    void stop(int node) throws Exception {
        running.remove(node).stop();
    }

    void kill(int node) throws Exception {
        running.remove(node).kill();
    }

    /** Kills a node and deletes its data. */
    void lose(int node) throws Exception {
        kill(node);
        erase(data(node));
    }

    static void erase(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    Path data(int node) {
        return directory.resolve("n" + node);
    }

    /** @return as the documentation writes it */
    static String address(int node) {
        return "127.0.0.1:1" + (node - 1) + "911";
    }

    int port(int node) {
        return ports.get(node - 1);
    }

    HttpResponse<String> request(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port(node) - 3) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(30));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** For later HTTP requests. */
    void logIn(String token) {
        authorization = "Bearer " + token;
    }

    static ConditionFactory patiently() {
        return await().atMost(TestNode.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptions();
    }

    /** Gets one more message acknowledged by each shard. */
    void send(int node) {
        if (acknowledged.isEmpty()) {
            patiently()
                    .until(() -> request(node, "PUT", "/api/v1/topics/orders", "{\"partitions\": 2}")
                                    .statusCode()
                            < 300);
        }
        for (int shard = 0; shard < shards; shard++) {
            String path = "/api/v1/topics/orders/messages"
                    + (shards == 1 ? "" : "?broker=broker-a" + (shard == 0 ? "" : "-shard-" + shard));
            String body = "order-" + sequence++ + "-end";
            patiently().until(() -> request(node, "POST", path, body).statusCode() == 201);
            acknowledged.add(body);
        }
    }

    /** Checks that exactly the running nodes are members of all shards, that sends work, and that no acknowledged message is missing. */
    void check() {
        int node = running.keySet().iterator().next();
        send(node);
        patiently().untilAsserted(() -> {
            assertThat(run("tern cluster status --json --node " + address(node)))
                    .as(output())
                    .isZero();
            assertThat(JsonObject.read("{\"rows\":" + tern.out() + "}").objects("rows"))
                    .as(output())
                    .hasSize(running.size() * shards)
                    .allMatch(row -> !row.text("role", "").equals("silent") && row.number("behind", -1) == 0);
            String stored = request(node, "GET", "/api/v1/topics/orders/messages?limit=1000", "")
                    .body();
            assertThat(BODY.matcher(stored).results().map(MatchResult::group)).containsAll(acknowledged);
        });
    }

    /** @return the addresses of the first three nodes, for {@code tern://} */
    String nodes() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> "127.0.0.1:" + port(node))
                .collect(Collectors.joining(","));
    }

    /** Makes a node the leader of the first shard. */
    void transferTo(int node) {
        succeed("tern cluster transfer " + address(node) + " --node " + address(node));
    }

    @Override
    public void close() {
        for (int node : List.copyOf(running.keySet())) {
            try {
                kill(node);
            } catch (Exception e) {
                throw new IllegalStateException("node " + node + " did not stop", e);
            }
        }
    }
}

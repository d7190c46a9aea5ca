package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;

/** The Helm release {@code ternmq} in the lab, in a namespace of its own that enforces the restricted level. */
final class Release implements AutoCloseable {
    static final Path CHART = Packages.ROOT.resolve("deploy/helm/ternmq");

    /** Requests less CPU than the default, which would not leave room for four pods on two cores. */
    private static final String LAB_VALUES = "image.repository=localhost/ternmq,resources.requests.cpu=100m";

    private static final String SECRET = "a-secret-for-the-lab";

    private final Lab lab;
    private final Path directory;
    private final String namespace;
    private String token = "";

    /** What happens under load. */
    interface Step {
        void run() throws IOException;
    }

    /** Creates the namespace, with the Secret {@code ternmq} and the claim {@code backups}. */
    Release(Lab lab, Path directory, String namespace) throws IOException {
        this.lab = lab;
        this.directory = directory;
        this.namespace = namespace;
        Files.writeString(directory.resolve("namespace.yaml"), """
                apiVersion: v1
                kind: Namespace
                metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted}}
                ---
                apiVersion: v1
                kind: Secret
                metadata: {name: ternmq}
                stringData:
                  access.key: dGhlIGFjY2VzcyBrZXkgb2YgdGhlIGxhYidzIHBvZHM=
                  cluster.secret: dGhlIHNlY3JldCBiZXR3ZWVuIHRoZSBsYWIncyBwb2Rz
                  credentials: "user=admin\\nsecret=%2$s\\n"
                  admin.credentials: "user=admin\\nsecret=%2$s\\n"
                ---
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: backups}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """.formatted(namespace, SECRET));
        kubectl("apply -f namespace.yaml");
    }

    static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(1));
    }

    String namespace() {
        return namespace;
    }

    private Program startKubectl(String command, String... more) {
        return lab.start("run kubectl -n " + namespace + " " + command, more);
    }

    String kubectl(String command, String... more) {
        return startKubectl(command, more).succeeds();
    }

    /** Runs a command in the first pod, without an address or a login. */
    String tern(String command) {
        return kubectl("exec ternmq-0 -- tern " + command);
    }

    /** Returns Helm's output, with the notes. */
    String install(Path chart, String values) {
        return lab.start("run helm install -n " + namespace + " ternmq --set " + LAB_VALUES + "," + values, "" + chart)
                .succeeds();
    }

    /** Upgrades to today's chart, and does not wait for the pods. */
    Program upgrade(String values) {
        return lab.start("run helm upgrade -n " + namespace + " --reuse-values ternmq --set " + values, "" + CHART);
    }

    /** Runs the command of the notes that contains the text, as it is written. */
    String follow(String notes, String text) {
        List<String> commands = notes.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("kubectl ") && line.contains(text))
                .toList();
        assertThat(commands).as(notes).hasSize(1);
        return lab.start("run " + commands.get(0)).succeeds();
    }

    /** Waits until exactly so many servers run, all with the newest template, and are ready. */
    void awaitServers(int count) {
        patiently().untilAsserted(() -> {
            JsonNode items = json(kubectl("get statefulset,pods -l app.kubernetes.io/name=ternmq -o json"))
                    .get("items");
            JsonNode set = items.get(0);
            assertThat(set.at("/status/observedGeneration")).isEqualTo(set.at("/metadata/generation"));
            assertThat(items)
                    .filteredOn(pod -> pod.at("/metadata/labels").has("controller-revision-hash"))
                    .map(pod ->
                            pod.at("/metadata/labels/controller-revision-hash").asText()
                                    + (isReady(pod) ? "" : " is not ready"))
                    .hasSize(count)
                    .allMatch(set.at("/status/updateRevision").asText()::equals);
        });
    }

    private static boolean isReady(JsonNode pod) {
        return !pod.get("metadata").has("deletionTimestamp")
                && pod.at("/status/containerStatuses/0/ready").asBoolean();
    }

    /** Returns each server's pod UID and number of restarts. */
    List<String> incarnations() {
        return kubectl(
                        "get pods -l app.kubernetes.io/component=server --no-headers -o",
                        "custom-columns=UID:.metadata.uid,RESTARTS:.status.containerStatuses[0].restartCount")
                .lines()
                .toList();
    }

    /** Returns the pods that are members of the cluster; the leader comes first. */
    List<String> members() throws IOException {
        return json(tern("cluster status --json")).findParents("role").stream()
                .sorted(Comparator.comparing(node -> !node.get("role").asText().equals("leader")))
                .map(node -> node.get("address").asText().replaceFirst("\\..*", ""))
                .toList();
    }

    /** Gives the administrator the secret of the entry {@code credentials}, and a token for the ledger. */
    void setUpAdministrator() throws IOException {
        kubectl("exec ternmq-0 -- bash -c", "echo " + SECRET + " >/tmp/secret");
        // The keys of a new cluster's nodes are compared a moment after they are ready.
        patiently().untilAsserted(() -> tern("user set admin --role admin --secret-file /tmp/secret"));
        token = json(kubectl("exec ternmq-0 -- env TERN_USER=admin TERN_SECRET=" + SECRET
                        + " tern token create admin --label ledger --json"))
                .get("secret")
                .asText();
    }

    void backUp(String job) {
        kubectl("create job " + job + " --from=cronjob/ternmq-backup");
        awaitJob(job);
    }

    void awaitJob(String job) {
        String outcome = patiently()
                .until(
                        () -> kubectl("get job " + job + " -o", "jsonpath={.status.conditions[*].type}"),
                        types -> types.contains("Complete") || types.contains("Failed"));
        assertThat(outcome).as(() -> kubectl("logs job/" + job)).contains("Complete");
    }

    /** The file with all messages that this release must have. */
    Path book() {
        return directory.resolve(namespace + ".book");
    }

    /** Runs the step while the ledger sends. Fails if a message is lost, and returns the longest pause of sends. */
    Duration underLoad(String name, Step step) throws IOException {
        Path until = directory.resolve("until");
        Files.deleteIfExists(until);
        Program ledger = lab.start(
                "inside",
                "" + Lab.SCRIPTS.resolve("ledger.py"),
                "ternmq." + namespace,
                "--book=" + book(),
                "--until=" + until,
                "--user=admin",
                "--secret=" + SECRET,
                "--token=" + token);
        try (ledger) {
            ledger.awaitOutput("(?m)^(sending)$");
            step.run();
            Files.createFile(until);
            String report = ledger.succeeds();
            Matcher pause = Pattern.compile("longest pause: ([0-9.]+) s").matcher(report);
            assertThat(pause.find()).as(report).isTrue();
            String lines = name + ":\n" + report.replaceFirst("sending\n", "").indent(2);
            System.out.print(lines);
            Files.writeString(KubernetesTest.REPORT, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return Duration.ofMillis(Math.round(Double.parseDouble(pause.group(1)) * 1000));
        }
    }

    /** Returns what helps to find out why a step has failed. */
    String diagnosis() {
        var text = new StringBuilder();
        for (String command : List.of(
                "get pods,pvc -o wide",
                "get events --sort-by=.lastTimestamp",
                "logs -l app.kubernetes.io/name=ternmq --prefix --tail=200 --ignore-errors",
                "logs -l app.kubernetes.io/name=ternmq --prefix --tail=50 --ignore-errors --previous")) {
            Program program = startKubectl(command);
            var _ = program.exitStatus();
            text.append(program.output());
        }
        return text.toString();
    }

    private static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text);
    }

    /** Frees the cores for the next step. */
    @Override
    public void close() {
        kubectl("delete statefulset ternmq --ignore-not-found");
        kubectl("delete pods --all --force --grace-period=0");
    }
}

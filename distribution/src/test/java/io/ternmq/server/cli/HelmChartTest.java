package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.distribution.Program;
import io.ternmq.server.TernServer;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** Renders the chart with Helm, and gives the result to the server's own parser. */
class HelmChartTest {
    private static final Path CHART = Path.of("..", "deploy", "helm", "ternmq").toAbsolutePath();
    private static final String CLUSTER =
            "--values=" + Path.of("src/test/resources/cluster-values.yaml").toAbsolutePath();
    private static final String TERN =
            Path.of("../server/target/dist/bin/tern").toAbsolutePath().toString();
    private static final String CONTAINER = "/spec/template/spec/containers/0";

    @TempDir
    Path directory;

    @BeforeEach
    void requireHelm() {
        assumeTrue(Program.works(directory, "helm", "version", "--short"), "helm is not installed");
    }

    private Program helm(String command, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("helm"));
        words.addAll(List.of(command.split(" ", -1)));
        words.addAll(List.of(CHART.toString(), "--namespace=shop"));
        words.addAll(List.of(options));
        // Keeps Helm away from the user's Kubernetes clusters.
        return Program.start(
                directory, Map.of("KUBECONFIG", directory.resolve("none").toString()), words);
    }

    /** Returns the objects by kind and name. */
    private Map<String, JsonNode> render(String... options) throws IOException {
        Map<String, JsonNode> objects = new HashMap<>();
        for (Object document : new Yaml().loadAll(helm("template mq", options).succeeds())) {
            JsonNode object = new ObjectMapper().valueToTree(document);
            objects.put(
                    object.at("/kind").asText() + "/"
                            + object.at("/metadata/name").asText(),
                    object);
        }
        return objects;
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }

    private static List<Integer> numbers(JsonNode parent, String field) {
        return parent.findValues(field).stream().map(JsonNode::intValue).toList();
    }

    private static ServerConfig settings(Map<String, JsonNode> objects) {
        return ServerArguments.parse(texts(objects.get("StatefulSet/mq-ternmq").at(CONTAINER + "/args")).stream()
                        .map(argument -> argument.replace("$(POD)", "mq-ternmq-0"))
                        .map(argument -> argument.replace("$(NODES)", nodes(objects)))
                        .toList())
                .settings();
    }

    private static String nodes(Map<String, JsonNode> objects) {
        JsonNode map = objects.get("ConfigMap/mq-ternmq-nodes");
        return map == null ? "" : map.at("/data/nodes").asText();
    }

    @Test
    void passesLint() throws IOException {
        helm("lint --strict").succeeds();
        helm("lint --strict", CLUSTER).succeeds();
    }

    @Test
    void isOneServerByDefault() throws IOException {
        Map<String, JsonNode> objects = render();
        ServerConfig settings = settings(objects);

        assertThat(objects)
                .containsOnlyKeys(
                        "StatefulSet/mq-ternmq",
                        "Secret/mq-ternmq-access",
                        "Service/mq-ternmq",
                        "Service/mq-ternmq-nodes",
                        "NetworkPolicy/mq-ternmq");
        assertThat(ServerSetting.isInCluster(settings)).isFalse();
        assertThat(settings.get(ServerSetting.ADVERTISE)).isEqualTo("mq-ternmq-0.mq-ternmq-nodes.shop.svc");
        assertThat(numbers(objects.get("Service/mq-ternmq"), "port"))
                .containsExactlyInAnyOrder(
                        settings.get(ServerSetting.NAME_SERVER_PORT),
                        settings.get(ServerSetting.BROKER_PORT),
                        settings.get(ServerSetting.BROKER_PORT) - 2,
                        settings.get(ServerSetting.GRPC_PORT),
                        settings.get(ServerSetting.HTTP_PORTS).ports().get(0),
                        settings.get(ServerSetting.KAFKA_PORT).ports().get(0),
                        settings.get(ServerSetting.MQTT_PORTS).ports().get(0));
        assertThat(objects.get("StatefulSet/mq-ternmq").at(CONTAINER).findValuesAsText("path"))
                .containsExactly("/health/ready", "/health/live", "/health/live");
    }

    @Test
    void aStandbyIsReadyWhileItFollowsAndLogsInAsTheFirstSitesAdministrator() throws IOException {
        Map<String, JsonNode> objects =
                render("--set=existingSecret=first-site,settings.standby\\.source=tern://site-a:9876");
        JsonNode container = objects.get("StatefulSet/mq-ternmq").at(CONTAINER);

        assertThat(container.at("/readinessProbe/exec").toString()).contains("/health/ready", "/health/standby");
        assertThat(container.findValuesAsText("path")).containsExactly("/health/live", "/health/live");
        assertThat(settings(objects).get(ServerSetting.STANDBY_CREDENTIALS))
                .isEqualTo(settings(objects).get(ServerSetting.ACCESS_FIRST_ADMIN_FILE));
    }

    @Test
    void spreadsThePodsOverZonesAndNamesEachPodsZone() throws IOException {
        JsonNode servers = render("--set=zones=true").get("StatefulSet/mq-ternmq");
        List<String> arguments = texts(servers.at(CONTAINER + "/args"));

        assertThat(servers.findValuesAsText("topologyKey")).contains("topology.kubernetes.io/zone");
        assertThat(servers.findValuesAsText("fieldPath")).contains("metadata.labels['topology.kubernetes.io/zone']");
        for (String zone : List.of("eu-west-1a", "")) {
            ServerConfig settings = ServerArguments.parse(arguments.stream()
                            .map(argument ->
                                    argument.replace("$(POD)", "mq-ternmq-0").replace("$(ZONE)", zone))
                            .toList())
                    .settings();
            assertThat(settings.get(ServerSetting.NODE_ZONE)).isEqualTo(zone);
        }
    }

    @Test
    void rendersAClusterWithEveryOption() throws IOException {
        Map<String, JsonNode> objects = render(CLUSTER);
        JsonNode servers = objects.get("StatefulSet/mq-ternmq");
        ServerConfig settings = settings(objects);

        assertThat(ServerSetting.isInCluster(settings)).isTrue();
        assertThat(texts(servers.at(CONTAINER + "/args")))
                .contains(
                        "--set=cluster.shards=2",
                        "--set=external.address=mq.example.org:30876",
                        "--set=external.kafka-address=mq.example.org:30092",
                        "--set=mqtt.session-messages-max=2000000",
                        "--set=topic.auto-create=false");
        assertThat(settings.get(ServerSetting.CLUSTER_NODES))
                .startsWith(settings.get(ServerSetting.ADVERTISE) + ":10911,");
        assertThat(servers.at(CONTAINER + "/resources/limits/memory").asText()).isEqualTo("896Mi");
        assertThat(objects).containsKeys("PodDisruptionBudget/mq-ternmq", "ServiceMonitor/mq-ternmq");
        assertThat(objects.get("ServiceMonitor/mq-ternmq").toString()).doesNotContain("labeldrop");
        assertThat(servers.at(CONTAINER).findValuesAsText("path"))
                .containsExactly("/health/ready", "/health/live", "/health/live");
        assertThat(servers.at(CONTAINER + "/image").asText()).matches(".*:\\d+\\.\\d+.*");

        Path secret = Path.of(settings.get(ServerSetting.CLUSTER_SECRET_FILE));
        assertThat(servers.findValuesAsText("secretName")).contains("nodes");
        assertThat(servers.findValuesAsText("mountPath")).contains(String.valueOf(secret.getParent()));
        assertThat(servers.at(CONTAINER + "/env").findValuesAsText("value")).contains(secret.toString());

        assertThat(texts(objects.get("CronJob/mq-ternmq-backup").at("/spec/jobTemplate" + CONTAINER + "/command")))
                .contains("/backup/ternmq?encryption-key=/etc/ternmq/backup/backup.key");

        JsonNode external = objects.get("Service/mq-ternmq-external");
        assertThat(numbers(external, "nodePort")).containsExactly(30081, 30080, 30092, 31883, 30876);
        assertThat(numbers(external, "targetPort")).containsExactly(10914, 8080, 10916, 1883, 10913);
        assertThat(numbers(objects.get("NetworkPolicy/mq-ternmq"), "port"))
                .containsAll(numbers(external, "targetPort"))
                .containsAll(numbers(objects.get("Service/mq-ternmq"), "port"))
                .contains(10921, 10925)
                .doesNotContain(10912, 10922);

        JsonNode podLabels = servers.at("/spec/template/metadata/labels");
        JsonNode jobLabels =
                objects.get("CronJob/mq-ternmq-backup").at("/spec/jobTemplate/spec/template/metadata/labels");
        for (JsonNode selector : List.of(
                external.at("/spec/selector"),
                objects.get("Service/mq-ternmq").at("/spec/selector"),
                objects.get("PodDisruptionBudget/mq-ternmq").at("/spec/selector/matchLabels"))) {
            assertThat(selects(selector, podLabels)).isTrue();
            assertThat(selects(selector, jobLabels)).isFalse();
        }
        JsonNode monitored = objects.get("ServiceMonitor/mq-ternmq").at("/spec/selector/matchLabels");
        assertThat(objects.keySet())
                .filteredOn(key -> selects(monitored, objects.get(key).at("/metadata/labels")))
                .containsExactly("Service/mq-ternmq");
    }

    @Test
    void withTheGeneratedSecretTheNotesTheDoctorAndBothJobsWork() throws IOException {
        String backup = "--set=backup.enabled=true,backup.claim=backups";
        Map<String, JsonNode> objects = new HashMap<>(render(backup));
        objects.put(
                "Job/mq-ternmq-restore",
                render(backup, "--set=restore.enabled=true,existingSecret=mq-ternmq-access")
                        .get("Job/mq-ternmq-restore"));
        for (JsonNode pod : pods(objects)) {
            mount(pod, objects.get("Secret/mq-ternmq-access"));
        }
        UnaryOperator<String> rooted = word -> word.replaceFirst("(^|=)/(backup|data|etc)/", "$1" + directory + "/$2/");
        List<String> arguments = new ArrayList<>(
                List.of("--port=0", "--host=0.0.0.0", "--advertise=127.0.0.1", "--data=" + directory.resolve("data")));
        texts(objects.get("StatefulSet/mq-ternmq").at(CONTAINER + "/args")).stream()
                .filter(argument -> argument.startsWith("--set=access"))
                .forEach(argument -> arguments.add(rooted.apply(argument)));
        Map<String, String> variables = new HashMap<>();
        try (TernServer server =
                TernServer.start(ServerArguments.parse(arguments).settings())) {
            UnaryOperator<String> local = word -> rooted.apply(word)
                    .replaceFirst("^tern$", TERN)
                    .replace("--data=/data", "--data=" + directory.resolve("restored"))
                    .replace("mq-ternmq:9876", "127.0.0.1:" + server.nameServerPort())
                    .replace(":8080", ":" + server.httpPorts().get(0));
            for (JsonNode variable : objects.get("StatefulSet/mq-ternmq").at(CONTAINER + "/env")) {
                variables.put(
                        variable.get("name").asText(),
                        local.apply(variable.path("value").asText()));
            }

            assertThat(server.requiresLogin()).isTrue();
            String firstMessage =
                    helm("install mq --dry-run=client").succeeds().replaceFirst("(?s).* -- (tern pub [^\n]*).*", "$1");
            Program.start(
                            directory,
                            variables,
                            Stream.of(firstMessage.split(" ")).map(local).toList())
                    .succeeds();
            // The exit status would depend on this machine's disk.
            Program doctor = Program.start(directory, variables, List.of(TERN, "doctor"));
            var _ = doctor.exitStatus();
            assertThat(doctor.output()).contains("feature level");
            for (JsonNode pod : pods(objects).subList(1, 3)) {
                List<String> command = texts(pod.at("/spec/containers/0/command"));
                Program.start(directory, command.stream().map(local).toList()).succeeds();
            }
        }
        assertThat(directory.resolve("restored/shard-0")).isNotEmptyDirectory();
    }

    /** Writes the entries of the Secret to where the pod has them, below the directory. */
    private void mount(JsonNode pod, JsonNode secret) throws IOException {
        for (JsonNode mount : pod.at("/spec/containers/0/volumeMounts")) {
            Path path = Path.of(directory + mount.get("mountPath").asText());
            for (JsonNode volume : pod.at("/spec/volumes")) {
                if (volume.get("name").equals(mount.get("name"))) {
                    for (JsonNode item : volume.at("/secret/items")) {
                        assertThat(volume.at("/secret/secretName")).isEqualTo(secret.at("/metadata/name"));
                        Files.write(
                                Files.createDirectories(path)
                                        .resolve(item.get("path").asText()),
                                secret.at("/data/" + item.get("key").asText()).binaryValue());
                    }
                }
            }
        }
    }

    @Test
    void aClusterNeedsNoSecretOfItsOperator() throws IOException {
        Map<String, JsonNode> objects = render("--set=replicas=3");

        assertThat(objects.get("Secret/mq-ternmq-access").get("data").fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("admin.credentials", "access.key", "cluster.secret");
        assertThat(settings(objects).get(ServerSetting.CLUSTER_SECRET_FILE)).isNotEmpty();
        assertThat(objects.get("StatefulSet/mq-ternmq").findValuesAsText("secretName"))
                .containsOnly("mq-ternmq-access");
        assertThat(render("--set=existingSecret=own").keySet()).noneMatch(key -> key.startsWith("Secret/"));
    }

    @Test
    void theProbesNeedNoClientCertificate() throws IOException {
        JsonNode container = render("--set=settings.tls\\.client-authorities=/etc/tls/ca.pem")
                .get("StatefulSet/mq-ternmq")
                .at(CONTAINER);

        assertThat(container.findValues("httpGet")).isEmpty();
        try (TernServer server =
                TernServer.start(ServerArguments.parse(List.of("--port=0", "--data=" + directory.resolve("data")))
                        .settings())) {
            List<String> probe = texts(container.at("/readinessProbe/exec/command"));
            probe.replaceAll(
                    word -> word.replace("/8080", "/" + server.httpPorts().get(0)));
            Program.start(directory, probe).succeeds();
        }
    }

    /** Returns the pod templates of the servers, the backup job and the restore job. */
    private static List<JsonNode> pods(Map<String, JsonNode> objects) {
        return List.of(
                objects.get("StatefulSet/mq-ternmq").at("/spec/template"),
                objects.get("CronJob/mq-ternmq-backup").at("/spec/jobTemplate/spec/template"),
                objects.get("Job/mq-ternmq-restore").at("/spec/template"));
    }

    @Test
    void everyPodFollowsThePlatformsRules() throws IOException {
        Map<String, JsonNode> objects = render(
                CLUSTER,
                "--set=restore.enabled=true,priorityClassName=stateful,podLabels.owner=shop,commonLabels.cost=retail",
                "--set=podSecurityContext.runAsUser=null,podSecurityContext.fsGroup=1000680000",
                "--set=securityContext.readOnlyRootFilesystem=false");

        for (JsonNode pod : pods(objects)) {
            assertThat(pod.at("/metadata/labels").toString()).contains("\"owner\":\"shop\"", "\"cost\":\"retail\"");
            assertThat(pod.at("/spec/priorityClassName").asText()).isEqualTo("stateful");
            assertThat(pod.at("/spec/securityContext").toString())
                    .contains("\"fsGroup\":1000680000", "\"runAsNonRoot\":true", "RuntimeDefault")
                    .doesNotContain("runAsUser");
            assertThat(pod.at("/spec/containers/0/securityContext").toString())
                    .contains("\"readOnlyRootFilesystem\":false", "\"allowPrivilegeEscalation\":false", "ALL");
        }
        assertThat(objects.values())
                .allMatch(object -> object.at("/metadata/labels").has("cost"));
        assertThat(objects.get("StatefulSet/mq-ternmq").at("/spec/replicas").asInt(-1))
                .isZero();
    }

    @Test
    void aChangeOfReplicasKeepsThePodTemplate() throws IOException {
        Map<String, JsonNode> five = render(CLUSTER, "--set=replicas=5");

        assertThat(five.get("StatefulSet/mq-ternmq").at("/spec/template"))
                .isEqualTo(render(CLUSTER).get("StatefulSet/mq-ternmq").at("/spec/template"));
        assertThat(nodes(five).split(",", -1)).hasSize(5);
    }

    /** 'helm upgrade --reuse-values' from 0.4 has none of the newer values. */
    @Test
    void worksWithTheValuesOfTheLastRelease() throws IOException {
        Map<String, JsonNode> objects = render(
                "--set=backup.enabled=true,backup.claim=backups,replicas=3,keySecret=key,existingSecret=null",
                "--set=podSecurityContext=null,securityContext=null,podLabels=null,commonLabels=null,restore=null",
                "--set=remainingNodes=null,minReadySeconds=null,priorityClassName=null");
        JsonNode servers = objects.get("StatefulSet/mq-ternmq");

        assertThat(numbers(servers, "runAsUser")).containsExactly(10001);
        assertThat(numbers(servers, "minReadySeconds")).containsExactly(30);
    }

    @ParameterizedTest
    @CsvSource({
        "limits.memory=0.5Gi, 0.5Gi, 0.5Gi",
        "limits.memory=1000000000, 640Mi, 1000000000",
        "requests.memory=4G, 4G, 4G"
    })
    void theMemoryRequestNeverExceedsTheLimit(String value, String request, String limit) throws IOException {
        JsonNode servers = render("--set=resources." + value).get("StatefulSet/mq-ternmq");

        assertThat(servers.at(CONTAINER + "/resources").findValuesAsText("memory"))
                .containsExactly(limit, request);
    }

    @ParameterizedTest
    @CsvSource({"1.29.0, OnDelete", "1.30.0, RollingUpdate"})
    void aClusterRollsOnlyWhereAPolicyCanGuardIt(String version, String strategy) throws IOException {
        JsonNode servers = render(CLUSTER, "--kube-version=" + version).get("StatefulSet/mq-ternmq");

        assertThat(servers.at("/spec/updateStrategy/type").asText()).isEqualTo(strategy);
    }

    @Test
    void helmKeepsTheUpdateGuardAtAnUninstall() throws IOException {
        Map<String, JsonNode> objects = render(CLUSTER);

        for (String kind : List.of("ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding")) {
            assertThat(objects.get(kind + "/mq-ternmq-update-guard.shop").findValuesAsText("helm.sh/resource-policy"))
                    .containsExactly("keep");
        }
    }

    @Test
    void theServersAndTheBackupJobRunAsTheServiceAccount() throws IOException {
        String backup = "--set=backup.enabled=true,backup.claim=backups";
        Map<String, JsonNode> created =
                render(backup, "--set=serviceAccount.create=true,serviceAccount.annotations.role=backup");
        Map<String, JsonNode> named = render(backup, "--set=serviceAccount.name=own,backup.serviceAccount=job");

        assertThat(created.get("ServiceAccount/mq-ternmq")
                        .at("/metadata/annotations/role")
                        .asText())
                .isEqualTo("backup");
        assertThat(accounts(created)).containsExactly("mq-ternmq", "mq-ternmq");
        assertThat(named.keySet()).noneMatch(key -> key.startsWith("ServiceAccount/"));
        assertThat(accounts(named)).containsExactly("own", "job");
        // 'helm upgrade --reuse-values' from an older chart has no such value.
        assertThat(accounts(render(backup, "--set=serviceAccount=null"))).isEmpty();
    }

    private static List<String> accounts(Map<String, JsonNode> objects) {
        List<String> names =
                new ArrayList<>(objects.get("StatefulSet/mq-ternmq").findValuesAsText("serviceAccountName"));
        names.addAll(objects.get("CronJob/mq-ternmq-backup").findValuesAsText("serviceAccountName"));
        return names;
    }

    private static boolean selects(JsonNode selector, JsonNode labels) {
        return selector.isObject() && labels.properties().containsAll(selector.properties());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=2                  | replicas: 2 (expected
            replica=3                   | replica
            external.enabled=true       | external.host: '' (expected
            serviceMonitor.enabled=true | serviceMonitor.tokenSecret: '' (expected
            backup.enabled=true         | exactly one of them
            settings.broker\\.port=1234 | settings: broker.port (expected
            settings.standby\\.source=/b | existingSecret: '' (expected
            settings.standby\\.source=/b,existingSecret=s,replicas=3 | replicas: 3 (expected: 1 with
            remainingNodes=3            | remainingNodes: 3 (expected
            restore.enabled=true        | exactly one of them
            heapMiB=2048,resources.limits.memory=2Gi      | heapMiB: 2048, with a memory limit of 2Gi (expected
            extraEnv[0].name=TERN_HEAP,extraEnv[0].value=1g | TERN_HEAP=1g, with a memory limit of 640Mi (expected
            resources.limits.memory=1GB                   | memory: '1GB' (expected
            resources.requests.memory=2Gi,resources.limits.memory=1Gi | resources.limits.memory: 1Gi (expected
            backup.enabled=true,backup.claim=b,backup.resources.limits.memory=256Mi | backup.resources.limits.memory: 256Mi
            podSecurityContext.runAsUser=0                | runAsUser: 0 (expected
            securityContext.runAsUser=0                   | runAsUser: 0 (expected
            podLabels.app\\.kubernetes\\.io/name=mq         | app.kubernetes.io/name (expected
            """)
    void rejectsValuesThatCannotWork(String value, String message) throws IOException {
        assertThat(helm("template mq", "--set", value).fails()).contains(message);
    }
}

package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ServerFixture;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The files with which people run the server name options, settings, ports and paths that it has. */
class DeploymentFilesTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Path FOLDER = ROOT.resolve("deploy");
    /** What the server takes beside its heap, with room to spare. */
    private static final int BESIDE_HEAP_MB = 384;

    @Test
    void composeFiles() throws IOException {
        for (String file : List.of("compose.yaml", "compose-cluster.yaml")) {
            Map<?, ?> services = map(documents(FOLDER.resolve(file)).get(0), "services");
            assertThat(services.values())
                    .filteredOn(service -> map(service).containsKey("build"))
                    .hasSize(1);
            for (Object service : services.values()) {
                if (map(service).containsKey("entrypoint")) {
                    continue; // not a server
                }
                ServerConfig serverConfig = settings(list(service, "command"));
                int kafka = serverConfig.get(ServerSetting.KAFKA_PORT).ports().get(0);
                assertThat(list(service, "ports"))
                        .contains("127.0.0.1:" + kafka + ":" + kafka)
                        .anyMatch(port -> port.endsWith(":1883"));
                assertThat(portsForClients(serverConfig))
                        .as(file)
                        .containsAll(list(service, "ports").stream()
                                .map(port -> port.substring(port.lastIndexOf(':') + 1))
                                .map(Integer::valueOf)
                                .toList());
                assertThat(map(service, "environment").get("TERN_HEAP") + " + " + BESIDE_HEAP_MB)
                        .isEqualTo(heapIn(text(service, "mem_limit"), "m"));
            }
        }
    }

    @Test
    void kubernetesFiles() throws IOException {
        List<Object> all = documents(FOLDER.resolve("kubernetes/ternmq.yaml"));
        Object pod = map(map(find(all, "StatefulSet"), "spec"), "template").get("spec");
        Object container = ((List<?>) map(pod).get("containers")).get(0);
        ServerConfig serverConfig = settings(list(container, "args"));
        Set<Integer> forClients = portsForClients(serverConfig);
        Set<Integer> opened = new TreeSet<>(forClients);
        opened.add(serverConfig.get(ServerSetting.BROKER_PORT) + 1);
        assertThat(ports(container, "containerPort")).isEqualTo(opened);
        assertThat(ports(map(find(all, "Service"), "spec"), "port")).isEqualTo(forClients);
        List<?> ingress = (List<?>) map(find(all, "NetworkPolicy"), "spec").get("ingress");
        assertThat(ports(ingress.get(1), "port")).isEqualTo(forClients);
        assertThat(text(map(map(container, "resources"), "limits"), "memory")).isEqualTo("640Mi");
        assertThat(list(container, "env")).anyMatch(variable -> variable.contains("TERN_HEAP, value=256m"));
        assertThat(List.of("livenessProbe", "startupProbe"))
                .map(probe -> text(map(map(container, probe), "httpGet"), "path"))
                .containsOnly("/health/live");
        String path = text(map(map(container, "readinessProbe"), "httpGet"), "path");
        assertThat(ROOT.resolve("Dockerfile")).content().contains("ask " + path + " ");
    }

    @Test
    void unitOfSystemd() throws IOException {
        String start = line(FOLDER.resolve("ternmq.service"), "ExecStart=/opt/ternmq/bin/tern server ");
        List<String> options = Arrays.asList(start.split(" ", -1));
        assertThat(options).last().asString().startsWith("--config=/etc/");
        settings(options.subList(0, options.size() - 1));
    }

    @Test
    void healthCheckOfTheImage(@TempDir Path folder) throws Exception {
        String file = Files.readString(ROOT.resolve("Dockerfile")).replace("\\\n", "");
        List<String> check = new Yaml().load(file.substring(file.lastIndexOf("CMD [") + "CMD ".length()));
        try (ServerFixture server = ServerFixture.start(folder)) {
            int port = server.server().httpPorts().get(0);
            assertThat(exitCode(check, port)).isZero();
            assertThat(exitCode(check, 1)).isNotZero();
        }
        settings(new Yaml()
                .<List<String>>load(line(ROOT.resolve("Dockerfile"), "ENTRYPOINT ")).stream()
                        .skip(2)
                        .toList());
        assertThat(line(ROOT.resolve("Dockerfile"), "EXPOSE ").split(" ", -1))
                .containsExactlyInAnyOrderElementsOf(portsForClients(settings(List.of())).stream()
                        .map(String::valueOf)
                        .toList());
    }

    private static int exitCode(List<String> check, int port) throws IOException, InterruptedException {
        List<String> command = check.stream()
                .map(part -> part.replace("8080", Integer.toString(port)))
                .toList();
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private static String heapIn(String limit, String unit) {
        return Integer.parseInt(limit.replace(unit, "")) - BESIDE_HEAP_MB + unit + " + " + BESIDE_HEAP_MB;
    }

    /** @throws io.ternmq.server.settings.SettingException when there is no such setting */
    private static ServerConfig settings(List<String> options) {
        List<String> filled = options.stream()
                .map(option -> option.replaceAll("\\$\\{\\w+:-([^}]*)}", "$1").replaceAll("\\$\\((\\w+)\\)", "x"))
                .toList();
        return ServerArguments.parse(filled).settings();
    }

    private static Set<Integer> portsForClients(ServerConfig serverConfig) {
        int broker = serverConfig.get(ServerSetting.BROKER_PORT);
        Set<Integer> ports = new TreeSet<>(List.of(
                serverConfig.get(ServerSetting.NAME_SERVER_PORT),
                broker,
                broker - 2,
                serverConfig.get(ServerSetting.GRPC_PORT)));
        ports.addAll(serverConfig.get(ServerSetting.HTTP_PORTS).ports());
        ports.addAll(serverConfig.get(ServerSetting.MQTT_PORTS).ports());
        ports.addAll(serverConfig.get(ServerSetting.KAFKA_PORT).ports());
        return ports;
    }

    private static String line(Path file, String start) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .collect(Collectors.joining());
    }

    private static List<Object> documents(Path file) throws IOException {
        return new ArrayList<>(
                StreamSupport.stream(new Yaml().loadAll(Files.readString(file)).spliterator(), false)
                        .toList());
    }

    private static Object find(List<Object> documents, String kind) {
        return documents.stream()
                .filter(document -> kind.equals(map(document).get("kind")))
                .findFirst()
                .orElseThrow();
    }

    private static Set<Integer> ports(Object holder, String key) {
        return ((List<?>) map(holder).get("ports"))
                .stream().map(port -> (Integer) map(port).get(key)).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<?, ?> map(Object value) {
        return (Map<?, ?>) value;
    }

    private static Map<?, ?> map(Object holder, String key) {
        return map(map(holder).get(key));
    }

    private static String text(Object holder, String key) {
        return String.valueOf(map(holder).get(key));
    }

    private static List<String> list(Object holder, String key) {
        return ((List<?>) map(holder).get(key)).stream().map(String::valueOf).toList();
    }
}

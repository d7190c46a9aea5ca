package io.ternmq.distribution;

import static io.ternmq.distribution.Release.CHART;
import static io.ternmq.distribution.Release.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image and the chart as real pods, with a ledger of messages. Each step can run alone. */
@Tag("soak")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesTest {
    /** Each step's counts and pauses. */
    static final Path REPORT = Path.of("target", "kubernetes.txt");

    private static final Duration PAUSE_MAX = Duration.ofSeconds(Integer.getInteger("ternmq.pause.seconds", 3));

    /** Well below the 90 s after which the kubelet kills a pod. */
    private static final String STOP_TIMEOUT = "--timeout=45s";

    private static final String CLUSTER = "replicas=3";
    private static final String BACKUP = "backup.enabled=true,backup.claim=backups";
    private static final String BACKUP_LOGIN = "backup.credentialsSecret=ternmq";

    @TempDir
    static Path directory;

    private static Lab lab;

    /** Only one release runs at a time. */
    private static @Nullable Release running;

    private static @Nullable Release cluster;

    @RegisterExtension
    final AfterTestExecutionCallback afterFailure = context -> {
        if (context.getExecutionException().isPresent() && running != null) {
            System.out.println(running.diagnosis());
            cluster = null;
        }
    };

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(
                Program.works(directory, "/usr/bin/python3", "-c", "import confluent_kafka, paho.mqtt"),
                "python3-confluent-kafka or python3-paho-mqtt is missing");
        assumeTrue(
                Program.works(directory, Lab.SCRIPTS.resolve("lab").toString(), "prepared"),
                "'tests/kubernetes/lab prepare' has not run");
        Files.deleteIfExists(REPORT);
        lab = new Lab(directory);
        lab.start("image", Packages.ROOT.toString(), "new").succeeds();
    }

    @AfterAll
    static void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private static Release newRelease(String namespace) throws IOException {
        if (running != null) {
            running.close();
        }
        running = new Release(lab, directory, namespace + "-" + Long.toString(System.nanoTime(), 36));
        return running;
    }

    private static Release cluster() throws IOException {
        if (cluster == null) {
            Release release = newRelease("cluster");
            release.install(CHART, "image.tag=new," + CLUSTER + "," + BACKUP + "," + BACKUP_LOGIN);
            release.awaitServers(3);
            release.setUpAdministrator();
            cluster = release;
        }
        return cluster;
    }

    @Test
    @Order(1)
    void oneServerWorksAsItsNotesSay() throws IOException {
        Release server = newRelease("single");
        String assignedIds = "podSecurityContext.runAsUser=1000680000,podSecurityContext.runAsGroup=0,"
                + "podSecurityContext.fsGroup=1000680000";
        String notes = server.install(CHART, "image.tag=new," + BACKUP + "," + assignedIds);
        server.awaitServers(1);

        server.follow(notes, "tern doctor");
        server.follow(notes, "tern pub");
        server.backUp("first-administrator");
        server.setUpAdministrator();
        server.underLoad("installation of one server", () -> server.follow(notes, "tern doctor"));

        lab.start(
                        "run openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out"
                                + " tls.crt -days 365 -subj /CN=ternmq -addext",
                        "subjectAltName=DNS:ternmq,DNS:*.ternmq-nodes." + server.namespace() + ".svc")
                .succeeds();
        server.kubectl("create secret tls tls --cert=tls.crt --key=tls.key");
        Files.writeString(directory.resolve("tls.yaml"), """
                settings: {tls.required: true, tls.certificate: /etc/tls/tls.crt, tls.key: /etc/tls/tls.key}
                extraVolumes: [{name: tls, secret: {secretName: tls}}]
                extraVolumeMounts: [{name: tls, mountPath: /etc/tls}]
                """);
        server.upgrade(BACKUP_LOGIN + " --values tls.yaml").succeeds();
        server.awaitServers(1);
        server.follow(notes, "tern doctor");
        server.tern("health");
        server.backUp("with-tls");

        // Holds the launcher before its first line, where nothing handles a signal yet.
        server.upgrade("extraEnv[0].name=BASH_ENV,extraEnv[0].value=`sleep${IFS}600`")
                .succeeds();
        patiently().untilAsserted(() -> server.kubectl("exec ternmq-0 -- printenv BASH_ENV"));
        server.kubectl("delete pod ternmq-0 " + STOP_TIMEOUT);
    }

    /** Builds a release's image, and returns its chart. */
    private static Path releasedChart(String version, String commit) throws IOException {
        String script = """
                rm -rf released && mkdir -p released/server/target
                git -C "$1" archive "$2" Dockerfile .dockerignore deploy/helm | tar -xC released
                cp -a "$("$1/tests/checker/build-released" "$2")" released/server/target/dist
                """;
        Program.start(directory, List.of("bash", "-ec", script, "-", Packages.ROOT.toString(), commit))
                .succeeds();
        lab.start("image released " + version).succeeds();
        return directory.resolve("released/deploy/helm/ternmq");
    }

    @Test
    @Order(2)
    void aClusterWithoutUsersOrASecretUpgradesAsTheManualSays() throws IOException {
        Path chart = releasedChart("0.5.0", "e82c97455");
        Release release = newRelease("open");
        release.install(chart, CLUSTER + ",keySecret=ternmq");
        release.awaitServers(3);
        patiently().untilAsserted(() -> release.tern("pub orders --body before --connect ternmq:9876"));

        for (String mode : List.of("allowed", "preferred", "required")) {
            release.upgrade("image.tag=new,minReadySeconds=5,settings.access=required,settings.cluster\\.tls-mode="
                            + mode)
                    .succeeds();
            release.awaitServers(3);
        }

        release.tern("pub orders --body after --connect ternmq:9876 --credentials /etc/ternmq/admin/admin.credentials");
        assertThat(release.tern("list orders")).contains("before", "after");
        assertThatThrownBy(() -> release.tern("pub orders --body stranger --connect ternmq:9876"))
                .hasMessageContaining("no login");
    }

    @Test
    @Order(2)
    void aClusterUpgradesFromTheLastRelease() throws IOException {
        Path chart = releasedChart("0.6.0", "fc9f965f0");
        Release release = newRelease("upgrade");
        release.install(chart, CLUSTER + ",keySecret=ternmq,clusterSecret=ternmq");
        release.awaitServers(3);
        release.setUpAdministrator();

        release.underLoad("rolling upgrade from 0.6", () -> {
            release.upgrade("image.tag=new,minReadySeconds=5").succeeds();
            release.awaitServers(3);
        });

        assertThat(release.upgrade("replicas=1").fails()).contains("loses its quorum");
    }

    @Test
    @Order(3)
    void aNewClusterIsHealthy() throws IOException {
        Release release = cluster();

        release.underLoad("installation of a cluster", () -> {
            release.tern("doctor");
            release.kubectl("exec ternmq-1 -- tern health");
        });
    }

    @Test
    @Order(4)
    void aRollingUpdateHardlyPausesSends() throws IOException {
        Release release = cluster();
        // The last pod is replaced first, so the leader changes at least twice.
        if (!release.members().get(0).equals("ternmq-2")) {
            release.tern("cluster transfer ternmq-2.ternmq-nodes." + release.namespace() + ".svc:10911");
        }

        Duration pause = release.underLoad("rolling update", () -> {
            release.upgrade("podAnnotations.changed=once").succeeds();
            release.awaitServers(3);
        });

        assertThat(pause).isLessThanOrEqualTo(PAUSE_MAX);
    }

    @Test
    @Order(5)
    void deletedPodsReturn() throws IOException {
        Release release = cluster();

        release.underLoad("deleted pods", () -> {
            String leader = release.members().get(0);
            release.kubectl("delete pod " + leader + " " + STOP_TIMEOUT);
            patiently().untilAsserted(() -> release.kubectl("exec " + leader + " -- true"));
            release.kubectl("delete pod " + leader + " " + STOP_TIMEOUT); // while it starts
            release.awaitServers(3);

            String next = release.members().get(0);
            release.kubectl("delete pvc data-" + next + " --wait=false");
            release.kubectl("delete pod " + next + " --force --grace-period=0");
            release.awaitServers(3);
        });

        assertThat(release.members()).hasSize(3);
    }

    @Test
    @Order(6)
    void scalingRestartsNoOtherPodAndARemovedNodeReturns() throws IOException {
        Release release = cluster();
        List<String> before = release.incarnations();

        release.underLoad("scaling", () -> {
            release.upgrade("replicas=4").succeeds();
            release.awaitServers(4);
            assertThat(release.members()).hasSize(4);

            String notes = release.upgrade("replicas=3").succeeds();
            release.awaitServers(3);
            assertThat(release.upgrade("podAnnotations.changed=twice").fails()).contains("would lose its quorum");
            release.follow(notes, "tern cluster remove");
            assertThat(release.members()).hasSize(3);

            release.upgrade("replicas=4").succeeds();
            release.awaitServers(4);
            assertThat(release.members()).hasSize(4);

            notes = release.upgrade("replicas=3,remainingNodes=0").succeeds();
            release.awaitServers(3);
            release.follow(notes, "tern cluster remove");
            release.upgrade("remainingNodes=3").succeeds();
        });

        assertThat(release.incarnations()).isEqualTo(before);
    }

    @Test
    @Order(7)
    void aBackupRestoresTheCluster() throws IOException {
        Release release = cluster();
        if (!Files.exists(release.book())) {
            release.underLoad("before the backup", () -> {});
        }
        byte[] beforeBackup = Files.readAllBytes(release.book());
        release.underLoad("backup", () -> release.backUp("before"));

        assertThat(release.upgrade("restore.enabled=true").fails()).contains("the servers are running");
        release.kubectl("delete statefulset ternmq --cascade=foreground");
        assertThat(release.upgrade("restore.enabled=true").fails()).contains("data-ternmq-1 exists");
        release.kubectl("delete pvc -l app.kubernetes.io/instance=ternmq,app.kubernetes.io/component=server");
        release.upgrade("restore.enabled=true").succeeds();
        release.awaitJob("ternmq-restore");
        release.upgrade("restore.enabled=false").succeeds();
        release.awaitServers(3);

        Files.write(release.book(), beforeBackup);
        release.underLoad("after the restore", () -> release.backUp("after"));
        assertThat(release.members()).hasSize(3);
    }

    @Test
    @Order(8)
    void aStandbyIsPromotedAndGrowsIntoACluster() throws IOException {
        String values = "image.tag=new,existingSecret=ternmq";
        String login = " --connect ternmq:9876 --credentials /etc/ternmq/admin/admin.credentials";
        Release second;
        cluster = null;
        try (Release first = newRelease("first")) {
            first.install(CHART, values);
            first.awaitServers(1);
            patiently().untilAsserted(() -> first.tern("pub orders --body one" + login));
            second = new Release(lab, directory, first.namespace() + "-standby");
            running = second;
            String source = "settings.standby\\.source=tern://ternmq." + first.namespace() + ".svc:9876";
            String notes = second.install(CHART, values + "," + BACKUP + "," + source);
            second.awaitServers(1);
            assertThat(second.follow(notes, "standby status")).contains("following");
            second.kubectl("exec ternmq-0 -- bash -c", imagesHealthCheck());
            second.backUp("as-standby");
            assertThat(second.kubectl("logs job/as-standby")).contains("Skipped");

            List<String> before = second.incarnations();
            assertThat(second.follow(notes, "standby promote")).contains("Nothing is lost");
            patiently().untilAsserted(() -> second.tern("pub orders --body two" + login));
            second.kubectl("exec ternmq-0 -- bash -c", imagesHealthCheck());
            second.backUp("promoted");
            assertThat(second.kubectl("logs job/promoted")).doesNotContain("Skipped");
            assertThat(second.incarnations()).isEqualTo(before);
            assertThat(first.tern("list orders")).contains("one").doesNotContain("two");
            assertThatThrownBy(() -> first.kubectl("exec ternmq-0 -- bash -c", imagesHealthCheck()))
                    .isInstanceOf(AssertionError.class);

            first.upgrade("settings.standby\\.source=tern://ternmq." + second.namespace() + ".svc:9876")
                    .succeeds();
            first.awaitServers(1);
            assertThat(first.tern("standby status --data /data")).contains("following");
        }

        second.kubectl("delete statefulset ternmq --cascade=foreground");
        second.upgrade("settings.standby\\.source=," + CLUSTER).succeeds();
        second.awaitServers(3);
        assertThat(second.tern("list orders")).contains("one", "two");
    }

    /** Kubernetes ignores this script, and Docker runs it. */
    private static String imagesHealthCheck() throws IOException {
        String dockerfile = Files.readString(Packages.ROOT.resolve("Dockerfile"));
        String command = dockerfile.substring(dockerfile.indexOf('[', dockerfile.indexOf("HEALTHCHECK")));
        return new ObjectMapper().readTree(command.replace("\\\n", "")).get(2).asText();
    }
}

package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Updates the deployments under Kubernetes' own controller. The test plays the kubelet: it sets the pods' status. */
@Tag("soak")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RolloutTest {
    private static final Path DEPLOY = Path.of("..", "deploy").toAbsolutePath();
    private static final String CLUSTER = "replicas=3,keySecret=key";

    @TempDir
    static Path directory;

    private static ControlPlane kubernetes;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(ControlPlane.isInstalled(), "kube-apiserver, kube-controller-manager, etcd or helm is missing");
        kubernetes = new ControlPlane(directory);
        kubernetes.start();
    }

    @AfterAll
    static void stop() {
        if (kubernetes != null) {
            kubernetes.close();
        }
    }

    @Test
    void anUpdateNeverTakesASecondNodeDown() throws Exception {
        String space = "update";
        helm(space, CLUSTER + ",image.tag=old").succeeds();
        startPods(space, "ternmq:old", 0, 1, 2);
        setReady(space, 0, false);
        patiently().until(() -> !kubernetes.mayControllerDelete(pod(space, 2)));

        helm(space, CLUSTER + ",image.tag=new").succeeds();
        patiently().until(() -> events(space).contains("another TernMQ node is not ready"));
        assertThat(images(space)).containsExactly("ternmq:old", "ternmq:old", "ternmq:old");

        setReady(space, 0, true);
        for (int number = 2; number >= 0; number--) {
            int replaced = number;
            patiently().until(() -> images(space).get(replaced).equals("ternmq:new"));
            assertThat(images(space).subList(0, number)).allMatch("ternmq:old"::equals);
            setReady(space, number, true);
        }
    }

    /** Runs first, because another test's guard would keep the API server watching StatefulSets. */
    @Test
    @Order(1)
    void theGuardWorksAfterAReinstall() throws Exception {
        String space = "reinstall";
        helm(space, CLUSTER + ",image.tag=old").succeeds();
        startPods(space, "ternmq:old", 0, 1);
        setReady(space, 0, false);
        patiently().until(() -> !kubernetes.mayControllerDelete(pod(space, 1)));
        kubernetes.run("helm uninstall -n " + space + " ternmq").succeeds();
        // The API server reloads its policies once a second.
        patiently().during(Duration.ofSeconds(3)).until(() -> kubernetes.mayControllerDelete(pod(space, 1)));
        for (int number = 0; number < 3; number++) {
            kubernetes.send("DELETE", pod(space, number), ""); // as the garbage collector would
        }

        helm(space, CLUSTER + ",image.tag=new").succeeds();
        startPods(space, "ternmq:new", 0, 1, 2);
        patiently().until(() -> kubernetes.mayControllerDelete(pod(space, 2)));
        setReady(space, 0, false);

        patiently().until(() -> !kubernetes.mayControllerDelete(pod(space, 2)));
    }

    @Test
    void oneServerBecomesAClusterOnlyWithAllPodsStartingTogether() throws Exception {
        String space = "grow";
        helm(space, "image.tag=old").succeeds();
        startPods(space, "ternmq:old", 0);

        assertThat(helm(space, CLUSTER).fails()).contains("kubectl -n grow delete statefulset ternmq");

        kubernetes.send("DELETE", sets(space) + "/ternmq", "");
        kubernetes.send("DELETE", pod(space, 0), ""); // as the garbage collector would
        helm(space, CLUSTER + ",image.tag=new").succeeds();
        // The controller recreates the old pod if it learns of the two deletions in the other order.
        if (patiently()
                .until(() -> images(space).get(0), image -> !image.isEmpty())
                .equals("ternmq:old")) {
            kubernetes.send("DELETE", pod(space, 0), "");
        }
        startPods(space, "ternmq:new", 0, 1, 2);
    }

    @Test
    void noUpgradeTakesTheQuorumAway() throws Exception {
        String space = "shrink";
        String values = "keySecret=key,image.tag=old,replicas=";
        helm(space, values + 5).succeeds();
        startPods(space, "ternmq:old", 0, 1);

        assertThat(helm(space, "image.tag=old").fails()).contains("replicas: 1 (expected: at least 3");
        assertThat(helm(space, values + 3).fails()).contains("of which only 2 are ready");
        startPods(space, "ternmq:old", 0, 1, 2);
        assertThat(helm(space, values + "3,settings.cluster\\.replicas=3").fails())
                .contains("replicas: 3 (expected: at least 4");
        assertThat(helm(space, values + 3).succeeds()).contains("tern cluster remove ternmq-4.");

        String changed = values + "3,podLabels.changed=once";
        assertThat(helm(space, changed).fails()).contains("this upgrade restarts pods");
        helm(space, values + "3,remainingNodes=3").succeeds();
        helm(space, changed).succeeds();
    }

    @Test
    void withoutTheGuardPodsAreNotReplacedAutomatically() throws Exception {
        String space = "manual";
        helm(space, CLUSTER + ",image.tag=old").succeeds();
        helm(space, CLUSTER + ",image.tag=old,updateGuard.enabled=false").succeeds();

        assertThat(kubernetes
                        .get(sets(space) + "/ternmq")
                        .at("/spec/updateStrategy/type")
                        .asText())
                .isEqualTo("OnDelete");
        startPods(space, "ternmq:old", 0, 1, 2);
    }

    @Test
    void tlsBetweenNodesChangesOneStepAtATime() throws Exception {
        String space = "tls";
        String required = CLUSTER + ",updateGuard.enabled=false";
        String mode = required + ",settings.cluster\\.tls-mode=";
        helm(space, required).succeeds();

        assertThat(helm(space, mode + "allowed").fails()).contains("from required to allowed");
        helm(space, mode + "preferred").succeeds();
        assertThat(helm(space, mode + "allowed").succeeds()).contains("tls-mode=preferred");
        assertThat(helm(space, required).fails()).contains("from allowed to required");
    }

    @Test
    void theGeneratedSecretOutlastsUpgradesAndAnUninstall() throws Exception {
        String secret = "/api/v1/namespaces/kept/secrets/ternmq-access";
        helm("kept", "replicas=1").succeeds();
        var generated = kubernetes.get(secret).get("data");

        helm("kept", "image.tag=new").succeeds();
        kubernetes.run("helm uninstall -n kept ternmq").succeeds();
        helm("kept", "replicas=1").succeeds();

        assertThat(generated).hasSize(3);
        assertThat(kubernetes.get(secret).get("data")).isEqualTo(generated);
    }

    @Test
    void thePlainManifestsHaveTheSameGuard() throws Exception {
        String space = "default";
        for (String file : List.of("update-guard.yaml", "ternmq.yaml")) {
            for (String document :
                    Files.readString(DEPLOY.resolve("kubernetes").resolve(file)).split("(?m)^---$", -1)) {
                String policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
                String path = document.contains("\nkind: StatefulSet\n")
                        ? sets(space)
                        : policies + (document.contains("PolicyBinding\n") ? "ybindings" : "ies");
                if (document.matches("(?s).*\nkind: (StatefulSet|ValidatingAdmission\\w+)\n.*")) {
                    assertThat(kubernetes.send("POST", path, document).body()).doesNotContain("\"Failure\"");
                }
            }
        }
        startPods(space, "ternmq", 0, 1, 2);
        setReady(space, 0, false);

        patiently().until(() -> !kubernetes.mayControllerDelete(pod(space, 2)));
        assertThat(kubernetes.mayControllerDelete(pod(space, 0))).isTrue();
        // Leaves nothing that would guard the other tests' pods.
        kubernetes.send(
                "DELETE",
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/ternmq-update-guard",
                "");
    }

    private static Program helm(String space, String values) throws IOException {
        return kubernetes.run(
                "helm upgrade --install --create-namespace --disable-openapi-validation -n " + space + " --set "
                        + values + " ternmq",
                DEPLOY.resolve("helm/ternmq").toString());
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(3));
    }

    private static String sets(String space) {
        return "/apis/apps/v1/namespaces/" + space + "/statefulsets";
    }

    private static String pod(String space, int number) {
        return "/api/v1/namespaces/" + space + "/pods/ternmq-" + number;
    }

    private static String events(String space) throws Exception {
        return kubernetes.get("/api/v1/namespaces/" + space + "/events").toString();
    }

    /** Returns the image of each of three pods; empty for a missing one. */
    private static List<String> images(String space) throws Exception {
        List<String> images = new ArrayList<>();
        for (int number = 0; number < 3; number++) {
            images.add(kubernetes
                    .get(pod(space, number))
                    .at("/spec/containers/0/image")
                    .asText());
        }
        return images;
    }

    private static void startPods(String space, String image, int... numbers) throws Exception {
        for (int number : numbers) {
            patiently().until(() -> images(space).get(number).equals(image));
            setReady(space, number, true);
        }
        patiently().until(() -> {
            JsonNode set = kubernetes.get(sets(space) + "/ternmq");
            return set.at("/status/readyReplicas").asInt() == numbers.length;
        });
    }

    private static void setReady(String space, int number, boolean isReady) throws Exception {
        String status = """
                {"status": {"phase": "Running", "conditions": [
                  {"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}
                """.formatted(isReady ? "True" : "False");
        assertThat(kubernetes
                        .send("PATCH", pod(space, number) + "/status", status)
                        .statusCode())
                .isEqualTo(200);
    }
}

package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.Health;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.Receiver;
import io.ternmq.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A forgotten group's backlog grows until the disk is low. Its topic must stop, and nothing else may suffer. */
final class LowDisk extends Part {
    private static final long MIB = 1 << 20;

    /** Between the server's reserve and twice that, where its disk counts as low. */
    private static final long LOW_BYTES = 112 * MIB;

    private final String topic = "hoard-" + target.name;
    private final String group = "forgotten-" + target.name;
    private final Set<String> owed = new HashSet<>();

    LowDisk(Run run) {
        super(run);
    }

    /** Makes a folder a file system of its own, whose free space nothing else changes. */
    static void mount(Path folder) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "not running as root");
        execute("mount", "-t", "tmpfs", "-o", "size=2g", "model", folder.toString());
    }

    static void unmount(Path folder) throws IOException {
        execute("umount", "--lazy", folder.toString());
    }

    void strike(SecondTeam bystander) throws IOException {
        run.admin().putTopicWithTotal(topic, 1, Map.of());
        try (Receiver receiver = run.operator().receiver(group, topic).open()) {
            assertThat(receiver.receive(1, PATIENCE, Duration.ZERO)).isEmpty();
        }
        resize(usedBytes() + LOW_BYTES + 2 * MIB);
        sendUntilRejected();
        bystander.work();
        resize(2048 * MIB);

        try (Receiver receiver = run.operator().receiver(group, topic).open()) {
            eventually(() -> {
                for (Lease lease : receiver.receive(32, PATIENCE, Duration.ofSeconds(1))) {
                    owed.remove(lease.message().id());
                    lease.ack();
                }
                assertThat(owed)
                        .as("%s: the forgotten group's backlog", Rule.MESSAGES_ARE_CONSERVED)
                        .isEmpty();
            });
        }
        eventually(() -> assertThat(run.admin().lag(group, topic).messages())
                .as("%s: rejected messages that were stored", Rule.RESULTS_ARE_TRUE)
                .isZero());
        assertThat(run.admin().removeTopicFromGroup(group, topic))
                .as("%s: the backlog that the group gives up", Rule.FIGURES_AGREE)
                .isZero();
        eventually(() -> assertThat(run.admin().problems())
                .map(Health.Problem::kind)
                .as("%s: problems once there is space", Rule.THE_HEALTHY_GO_ON)
                .doesNotContain("topic-blocked"));
    }

    private void sendUntilRejected() {
        Producer producer =
                run.operator().producer().timeout(PATIENCE).attempts(1).open();
        byte[] body = new byte[500_000];
        random.nextBytes(body);
        List<String> reasons = new ArrayList<>();
        eventually(() -> {
            try {
                boolean isLarge = owed.size() < 32; // enough to be the cause, but not to fill the disk
                owed.add(producer.send(Message.to(topic).body(isLarge ? body : BYTES))
                        .id());
                observe(Duration.ofMillis(isLarge ? 0 : 200));
            } catch (UnavailableException rejected) {
                reasons.add(String.valueOf(rejected.getMessage()));
            }
            assertThat(reasons)
                    .as("%s: sends to a topic that fills the disk", Rule.THE_HEALTHY_GO_ON)
                    .isNotEmpty();
        });
        assertThat(reasons.get(0)).as("%s", Rule.RESULTS_ARE_TRUE).contains(group);
    }

    private long usedBytes() throws IOException {
        var store = Files.getFileStore(run.server().folder());
        return store.getTotalSpace() - store.getUsableSpace();
    }

    private void resize(long bytes) throws IOException {
        execute("mount", "-o", "remount,size=" + bytes, run.server().folder().toString());
    }

    private static void execute(String... command) throws IOException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        assertThat(process.onExit().join().exitValue())
                .as(String.join(" ", command))
                .isZero();
    }
}

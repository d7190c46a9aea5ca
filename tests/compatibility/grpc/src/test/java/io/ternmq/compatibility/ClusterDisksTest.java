package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.TernMQ;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Nodes whose disk is full or hangs, under large messages. */
@Isolated
@Tag("soak")
class ClusterDisksTest {
    private static final int NODES = 3;
    private static final int DISK_MIB = 1_000;
    private static final int SENDERS = 4;
    private static final int LARGE_BYTES = 1_000_000;
    private static final int FIRST_LETTER = ' ';
    private static final int LAST_LETTER = '~';
    private static final int SENDS = 20;
    private static final Duration LONGEST = Duration.ofMinutes(4);
    private static final Duration A_WHILE = Duration.ofSeconds(10);

    private final List<SteadySender> senders = new ArrayList<>();
    private final String padding = new Random(1)
            .ints(LARGE_BYTES, FIRST_LETTER, LAST_LETTER) // clients would compress something simpler
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
    private List<ServerProcess> nodes = List.of();
    private Optional<NodeNetwork> network = Optional.empty();
    private Optional<TernMQ> client = Optional.empty();

    @AfterEach
    void close() {
        nodes.forEach(ServerProcess::letDiskGoOn);
        senders.forEach(SteadySender::close);
        client.ifPresent(TernMQ::close);
        nodes.forEach(ServerProcess::close);
        network.ifPresent(NodeNetwork::close);
    }

    private void start(int senderCount) throws Exception {
        network = NodeNetwork.open(NODES, false);
        Assumptions.assumeTrue(
                network.isPresent(), "needs Linux, root and iproute2, for a network and a disk per node");
        nodes = ServerProcess.startCluster(
                NODES,
                network.get(),
                DISK_MIB,
                Map.of(
                        "log.segment-size",
                        "16MiB",
                        "log.retention-size",
                        "150MiB",
                        "log.checkpoint-size",
                        "16MiB",
                        "cluster.election-timeout",
                        "4s"));
        Waiting.within(LONGEST).until(() -> Leadership.leader(nodes) >= 0);
        TernMQ mq = TernMQ.open(
                "tern://" + nodes.stream().map(ServerProcess::address).collect(Collectors.joining(",")));
        client = Optional.of(mq);
        for (int i = 0; i < senderCount; i++) {
            senders.add(new SteadySender(
                    "large" + i,
                    body -> mq.send(Message.to("large").body(body + padding)).offset()));
        }
    }

    private void awaitMore(int count) {
        for (SteadySender sender : senders) {
            int before = sender.acknowledged().size();
            Waiting.within(LONGEST)
                    .alias(sender.name() + " sends; last problem: " + sender.lastProblem())
                    .until(() -> sender.acknowledged().size() > before + count);
        }
    }

    private int sent() {
        return senders.stream().mapToInt(sender -> sender.acknowledged().size()).sum();
    }

    /** A follower that cannot write is no part of a majority. */
    @Test
    void nothingIsAcknowledgedThatOnlyOneDiskHas() throws Exception {
        start(1);
        awaitMore(SENDS);
        int leader = Leadership.leader(nodes);
        ServerProcess full = nodes.get((leader + 1) % NODES);
        ServerProcess dead = nodes.get((leader + 2) % NODES);
        full.disk().fill();
        awaitMore(SENDS); // it writes what fits into files that it has, and no more
        dead.kill();
        Waiting.letPass(A_WHILE);
        int before = sent();
        Waiting.letPass(A_WHILE);
        assertThat(sent() - before)
                .as("acknowledged with one disk of three that takes anything")
                .isZero();
        full.disk().makeRoom();
        awaitMore(SENDS);
        dead.startAgain();
        awaitMore(SENDS);
    }

    /** A batch that the leader sends again meanwhile is in the follower's memory, which is not enough. */
    @Test
    void nothingIsAcknowledgedWhileTheSecondDiskHangs() throws Exception {
        start(1);
        awaitMore(SENDS);
        int leader = Leadership.leader(nodes);
        ServerProcess hanging = nodes.get((leader + 1) % NODES);
        nodes.get((leader + 2) % NODES).kill();
        awaitMore(1);
        hanging.disk().hang();
        Waiting.letPass(Duration.ofSeconds(1)); // what was written before is acknowledged
        int before = sent();
        Waiting.letPass(A_WHILE.multipliedBy(2));
        assertThat(sent() - before)
                .as("acknowledged with one disk of three that takes anything")
                .isZero();
        hanging.disk().goOn();
        awaitMore(SENDS);
    }

    /** The follower cannot write the entries that would free its segments. */
    @Test
    void deletingATopicGivesAFullFollowerItsSpaceBack() throws Exception {
        start(SENDERS);
        TernMQ mq = client.orElseThrow();
        Waiting.within(LONGEST).until(() -> sent() > 150);
        int leader = Leadership.leader(nodes);
        ServerProcess full = nodes.get((leader + 1) % NODES);
        mq.send(Message.to("kept").body("before"));
        senders.forEach(SteadySender::close);
        Waiting.within(LONGEST).ignoreExceptions().until(() -> {
            full.disk().fill();
            mq.send(Message.to("large").body(padding));
            return Files.readString(full.log()).contains("No space left");
        });

        mq.admin().deleteTopic("large");

        Waiting.within(LONGEST).until(() -> Files.readString(full.log()).contains("Log catch-up from"));
        nodes.get(leader).awaitNobodyBehind(LONGEST);
        nodes.get(leader).kill();
        Waiting.within(LONGEST)
                .ignoreExceptions()
                .until(() -> mq.send(Message.to("kept").body("after")).offset() >= 0);
        assertThat(mq.admin().messages("kept").browse(MessageSelection.ALL).map(found -> found.text()))
                .containsOnly("before", "after");
    }

    /** With the heap that a server has by default. */
    @Test
    void aNodeWhoseDiskWasFullCatchesUpWithLargeMessages() throws Exception {
        start(SENDERS);
        awaitMore(SENDS);
        ServerProcess follower = nodes.get((Leadership.leader(nodes) + 1) % NODES);
        for (int round = 0; round < 2; round++) {
            follower.disk().fill();
            awaitMore(SENDS);
            follower.disk().makeRoom();
            awaitMore(SENDS);
        }
        Waiting.within(LONGEST)
                .ignoreExceptions()
                .until(() -> !follower.cluster("status", "--json").contains("silent"));
        for (ServerProcess node : nodes) {
            assertThat(Files.readString(node.log())).doesNotContain("OutOfMemoryError");
            System.out.println(node.address() + " occupies " + node.residentBytes() / 1024 / 1024 + " MiB");
        }
    }
}

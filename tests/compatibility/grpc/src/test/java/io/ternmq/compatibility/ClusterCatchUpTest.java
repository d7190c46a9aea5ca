package io.ternmq.compatibility;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A node that was away gets what it lacks, wherever its log ends; run by {@code bench/soak}. */
@Tag("soak")
@Isolated
class ClusterCatchUpTest {
    private static final int NODES = 3;
    private static final Pattern LEADER = Pattern.compile("\"address\": ?\"([^\"]+)\"[^}]*\"role\": ?\"leader\"");
    private static final Pattern BEHIND = Pattern.compile("\"behind\": ?(\\w+)");
    /** So many that the new leader has forgotten all batches of the one before it. */
    private static final int MESSAGES = 700;

    private final DefaultMQProducer producer = new DefaultMQProducer("catch-up");
    private List<ServerProcess> nodes = List.of();

    @AfterEach
    void close() {
        producer.shutdown();
        nodes.forEach(ServerProcess::close);
    }

    /** The new leader cannot name the batch before its first one, as each message to a follower must. */
    @Test
    void aNodeCatchesUpThatLacksAllOfTheNewLeaderAndNothingOfTheOldOne() throws Exception {
        nodes = ServerProcess.startCluster(NODES, Map.of());
        producer.setNamesrvAddr(
                String.join(";", nodes.stream().map(ServerProcess::address).toList()));
        producer.setRetryTimesWhenSendFailed(20);
        producer.setSendMsgTimeout(30_000);
        producer.start();
        send(1);
        awaitNobodyBehind();
        ServerProcess leader = leader();
        ServerProcess away =
                nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        away.kill();
        leader.kill(); // one that is stopped would write a last batch
        leader.startAgain();
        send(MESSAGES);
        away.startAgain();
        awaitNobodyBehind();
        send(1);
        awaitNobodyBehind();
    }

    private void send(int count) {
        var message = new Message("orders", "x".getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < count; i++) {
            Waiting.within(ClusterClients.LONGEST)
                    .ignoreExceptions()
                    .until(() -> producer.send(message).getSendStatus() == SendStatus.SEND_OK);
        }
    }

    private void awaitNobodyBehind() {
        Waiting.within(ClusterClients.LONGEST).ignoreExceptions().until(() -> {
            List<String> behind = BEHIND.matcher(status())
                    .results()
                    .map(found -> found.group(1))
                    .toList();
            return behind.equals(List.of("0", "0", "0"));
        });
    }

    private ServerProcess leader() throws IOException {
        Matcher found = LEADER.matcher(status());
        if (!found.find()) {
            throw new IOException("no node leads: " + status());
        }
        return nodes.stream()
                .filter(node -> node.address().equals(found.group(1)))
                .findFirst()
                .orElseThrow();
    }

    private String status() throws IOException {
        return nodes.get(0).cluster("status", "--json");
    }
}

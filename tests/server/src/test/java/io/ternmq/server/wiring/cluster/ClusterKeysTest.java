package io.ternmq.server.wiring.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two nodes that both believe they lead, as a deposed leader does for a moment. */
class ClusterKeysTest {
    private static final NodeAddress FORMER = new NodeAddress("former", 1);
    private static final NodeAddress NEXT = new NodeAddress("next", 1);

    private final Map<NodeAddress, ClusterKeys> running = new HashMap<>();
    private Runnable afterNextResponse = () -> {};

    @TempDir
    private Path directory;

    private final class Node implements ClusterKeys.Nodes {
        private final NodeAddress self;

        Node(NodeAddress self) {
            this.self = self;
        }

        @Override
        public NodeAddress self() {
            return self;
        }

        @Override
        public List<NodeAddress> others() {
            return List.of(self.equals(FORMER) ? NEXT : FORMER);
        }

        @Override
        public String request(NodeAddress node, String request) throws IOException {
            if (!running.containsKey(node)) {
                throw new IOException("it is down");
            }
            String response = running.get(node).respond(request);
            Runnable meanwhile = afterNextResponse;
            afterNextResponse = () -> {};
            meanwhile.run();
            return response;
        }

        @Override
        public Catalog catalog() {
            return new Catalog();
        }

        @Override
        public boolean isMetadataLeader() {
            return true;
        }
    }

    private ClusterKeys start(NodeAddress node, boolean isEncrypted) {
        var keys = new ClusterKeys(new SecretKeyFile(directory.resolve(node.host())), isEncrypted, new Node(node));
        running.put(node, keys);
        return keys;
    }

    @ParameterizedTest
    @CsvSource({"true, former:1 has not shared its key yet", "false, Copy access.key from former:1"})
    void aNewLeaderCreatesNoKeyIfTheFormerOneHas(boolean isEncrypted, String advice) {
        ClusterKeys former = start(FORMER, isEncrypted);
        ClusterKeys next = start(NEXT, isEncrypted);
        assertThat(former.create()).isNotEmpty();

        assertThatThrownBy(next::create).isInstanceOf(RejectedException.class).hasMessageContaining(advice);
        assertThat(next.find()).isEmpty();
    }

    @Test
    void anElectionBetweenAskingAndCreatingLeavesOneKey() {
        ClusterKeys former = start(FORMER, true);
        ClusterKeys next = start(NEXT, true);
        afterNextResponse = () -> {
            Throwable _ = catchThrowable(next::create);
        };

        former.createIfShareable();

        assertThat(next.find()).isNotEmpty().isEqualTo(former.find());
    }

    @Test
    void noKeyIsCreatedWhileANodeThatMayHaveOneIsDown() {
        ClusterKeys next = start(NEXT, true);

        assertThatThrownBy(next::create).hasMessageContaining("former:1 cannot be checked: it is down");
        assertThat(next.find()).isEmpty();
    }
}

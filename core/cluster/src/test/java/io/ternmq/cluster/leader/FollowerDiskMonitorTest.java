package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.FollowerView;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.log.segment.ReplicaDisks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerDiskMonitorTest {
    @ParameterizedTest
    @CsvSource({
        "1, '', " + ReplicaDisks.UNLIMITED,
        "2, '10', 10",
        "3, '10 30', 30",
        "3, '10', 10",
        "3, '',",
        "4, '20 10 30', 20",
        "5, '20 40 10 30', 30",
        "5, '40',"
    })
    void theLimitIsTheFullestDiskOfTheQuorumWithTheMostSpace(int voters, String responses, @Nullable Long limit) {
        List<ReplicaDisks.Follower> disks = Stream.of(responses.split(" "))
                .filter(position -> !position.isEmpty())
                .map(position -> new ReplicaDisks.Follower(Long.parseLong(position), 0, ""))
                .toList();

        assertThat(FollowerDiskMonitor.neededForQuorum(voters, disks)
                        .map(ReplicaDisks.Follower::fullPosition)
                        .orElse(null))
                .isEqualTo(limit);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 900", "false, 0, " + ReplicaDisks.UNLIMITED, "true, 4000, 10"})
    void aFullFollowerLimitsSendsOnlyIfTheOtherHasStoppedReplicating(boolean hasResponded, long silentMs, long limit) {
        NodeAddress full = NodeAddress.parse("full:10911");
        NodeAddress slow = NodeAddress.parse("slow:10911");
        var fullDisk = new ReplicaDisks.Follower(10, 0, "");
        Map<NodeAddress, ReplicaDisks.Follower> lastResponses = new HashMap<>();
        if (hasResponded) {
            var _ = FollowerDiskMonitor.disksOf(
                    List.of(new FollowerView(slow, 0, 0, 0)),
                    lastResponses,
                    node -> Optional.of(new ReplicaDisks.Follower(900, 0, "")));
        }

        List<ReplicaDisks.Follower> disks = FollowerDiskMonitor.disksOf(
                List.of(new FollowerView(full, 0, 0, 0), new FollowerView(slow, 0, 0, silentMs)),
                lastResponses,
                node -> node.equals(full) ? Optional.of(fullDisk) : Optional.empty());

        assertThat(FollowerDiskMonitor.neededForQuorum(3, disks).orElseThrow().fullPosition())
                .isEqualTo(limit);
    }
}

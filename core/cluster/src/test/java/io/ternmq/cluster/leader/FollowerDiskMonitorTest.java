package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.segment.ReplicaDisks;
import java.util.List;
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
}

package io.ternmq.cluster.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.observer.RemoteShard;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class NodeStateTest {
    private static final ClusterLayout CONFIGURED = new ClusterLayout(1, ClusterLayout.EVERY_NODE);
    private static final ClusterLayout LEARNED = new ClusterLayout(3, 3);
    private static final String ILLEGAL = "-";

    enum Event {
        OBSERVE,
        JOIN,
        VOTE,
        JOINED,
        SUSPEND,
        RESUME,
        STOP
    }

    /** For each role: the events that lead to it, then the role after each {@link Event}. */
    private static final String TABLE = """
            UNATTACHED        |              | OBSERVER JOINING  VOTER    -         -                 UNATTACHED STOPPING
            OBSERVER          | OBSERVE      | -        JOINING  -        -         -                 OBSERVER   STOPPING
            JOINING           | JOIN         | -        -        -        VOTER     JOINING_SUSPENDED JOINING    STOPPING
            JOINING_SUSPENDED | JOIN SUSPEND | -        -        -        SUSPENDED JOINING_SUSPENDED JOINING    STOPPING
            VOTER             | VOTE         | -        -        -        -         SUSPENDED         VOTER      STOPPING
            SUSPENDED         | VOTE SUSPEND | -        -        -        -         SUSPENDED         VOTER      STOPPING
            STOPPING          | STOP         | STOPPING STOPPING STOPPING STOPPING  STOPPING          STOPPING   STOPPING
            """;

    private final NodeState state = new NodeState(CONFIGURED);
    private final RemoteShard remote = remoteShard();

    @AfterEach
    void close() {
        remote.close();
    }

    @ParameterizedTest(name = "{0} on {1}")
    @MethodSource("rolesAndEvents")
    void everyEventInEveryRoleFollowsTheTable(NodeRole role, Event event) {
        words(role, 1).forEach(step -> fire(Event.valueOf(step)));
        assertThat(state.role()).isEqualTo(role);

        String expected = words(role, 2).get(List.of(Event.values()).indexOf(event));
        if (expected.equals(ILLEGAL)) {
            assertThatIllegalStateException().isThrownBy(() -> fire(event)).withMessageContaining(role.name());
            assertThat(state.role()).isEqualTo(role);
        } else {
            fire(event);
            assertThat(state.role()).hasToString(expected);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theListedTransitionsAreExactlyThoseThatEventsCause(NodeRole role) {
        assertThat(Arrays.stream(NodeRole.values())
                        .filter(role::canTransitionTo)
                        .map(NodeRole::name))
                .hasSameElementsAs(words(role, 2).stream()
                        .filter(next -> !next.equals(ILLEGAL) && !next.equals(role.name()))
                        .toList());
    }

    @Test
    void anObserverReadsRemotelyUntilItsJoinHasCompleted() {
        assertThat(state.layout()).isEqualTo(CONFIGURED);
        for (Event event : List.of(Event.OBSERVE, Event.JOIN, Event.SUSPEND, Event.RESUME)) {
            fire(event);
            assertThat(state.remote()).as("after %s", event).isSameAs(remote);
        }
        state.joined();
        assertThat(state.remote()).isNull();
        assertThat(state.layout()).isEqualTo(LEARNED);
    }

    @Test
    void aStoppingObserverKeepsItsRemoteViewSoThatItCanBeClosed() {
        List.of(Event.OBSERVE, Event.JOIN, Event.STOP, Event.JOINED).forEach(this::fire);
        assertThat(state.remote()).isSameAs(remote);
    }

    @Test
    void onlyTheFirstOfSeveralFailuresSuspends() {
        fire(Event.VOTE);
        assertThat(List.of(state.suspend(), state.suspend())).containsExactly(true, false);
    }

    private void fire(Event event) {
        switch (event) {
            case OBSERVE -> state.toObserver(LEARNED, remote);
            case JOIN -> state.toJoining(LEARNED);
            case VOTE -> state.toVoter(LEARNED);
            case JOINED -> state.joined();
            case SUSPEND -> state.suspend();
            case RESUME -> state.resume();
            case STOP -> state.stop();
        }
    }

    static Stream<Arguments> rolesAndEvents() {
        return Arrays.stream(NodeRole.values())
                .flatMap(role -> Arrays.stream(Event.values()).map(event -> Arguments.of(role, event)));
    }

    private static List<String> words(NodeRole role, int column) {
        String row = TABLE.lines()
                .filter(line -> line.startsWith(role + " "))
                .findFirst()
                .orElseThrow();
        return Arrays.stream(row.split("\\|", -1)[column].split(" ", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Never started, so it touches neither the network nor the directory. */
    private static RemoteShard remoteShard() {
        var own = new NodeAddress("127.0.0.1", 10911);
        Path unused = Path.of("unused");
        var settings = new ClusterSettings(
                own, List.of(own), List.of(), unused, unused, List.of(), null, 1_000, new ShardSpec(0, LEARNED, 0), "");
        var membership = new NodeMembership(RaftPeerId.valueOf("a"), RaftGroup.emptyGroup(), LEARNED, false);
        return new RemoteShard(membership, settings, () -> 0, () -> -1, () -> {});
    }
}

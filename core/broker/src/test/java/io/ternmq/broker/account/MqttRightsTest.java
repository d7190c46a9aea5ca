package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.broker.legacy.AccountText;
import io.ternmq.protocol.access.MqttRights;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MqttRightsTest {
    private static Principal user(String name, String filter) {
        var grant = new Grant(Grant.Kind.MQTT, filter, Set.of(Right.SEND, Right.RECEIVE));
        return new Principal(name, 1, Role.APPLICATION, List.of(grant));
    }

    @ParameterizedTest
    @CsvSource({
        "devices/${user}/#, ann, x, devices/ann/state, true",
        "devices/${user}/#, ann, x, devices/ann, true",
        "devices/${user}/#, ann, x, devices/anna/state, false",
        "devices/${user}/#, ann, x, devices/${user}/state, false",
        "devices/${user}/#, +, x, devices/bob/state, false",
        "devices/${clientid}/in, ann, 7, devices/7/in, true",
        "devices/${clientid}/in, ann, +, devices/8/in, false",
        "devices/${clientid}, ann, #, devices/8, false",
        "devices/${clientid}/#, ann, 8/secret, devices/8/secret, false",
        "devices/${clientid}/#, ann, '', devices//x, false",
        "devices/${clientid}, ann, ${user}, devices/ann, false",
        "${clientid}/#, ann, $SYS, $SYS/broker/uptime, false",
        "${clientid}/#, ann, TERN_AUDIT, TERN_AUDIT/x, false",
        "+/#, ann, x, $SYS/broker/uptime, false",
        "$SYS/#, ann, x, $SYS/broker/uptime, true"
    })
    void aPlaceholderStandsForExactlyOneLevel(
            String filter, String name, String clientId, String mqttName, boolean isPermitted) {
        Principal user = user(name, filter);
        String topic = TopicName.of(mqttName).topic();
        assertThat(user.mayPublish(topic, mqttName, clientId)).isEqualTo(isPermitted);
        assertThat(user.mayReceivePublished(topic, mqttName, clientId)).isEqualTo(isPermitted);
    }

    /** Compares all pairs of short filters with what they match among all slightly longer names. */
    @Test
    void coveringAndOverlappingFollowFromTheMatchedNames() {
        List<String> names = paths(List.of("a", "b", "c", ""), 4);
        List<String> filters = paths(List.of("a", "b", "", "+", "#"), 3).stream()
                .filter(filter -> TopicFilter.validate(filter) == null)
                .toList();
        for (String granted : filters) {
            Principal user = user("a", granted.replace("a", "${user}").replace("b", "${clientid}"));
            TopicFilter permitted = TopicFilter.of(granted);
            for (String filter : filters) {
                List<String> matched =
                        names.stream().filter(TopicFilter.of(filter)::matches).toList();
                assertThat(user.mayReceiveSome(filter, "b"))
                        .as("%s overlaps %s", granted, filter)
                        .isEqualTo(matched.stream().anyMatch(permitted::matches));
                if (!(granted.equals("+/#") && filter.equals("#"))) { // the same names, yet not recognized
                    assertThat(user.hasMqttRight(Right.RECEIVE, filter, "b"))
                            .as("%s covers %s", granted, filter)
                            .isEqualTo(matched.stream().allMatch(permitted::matches));
                }
            }
        }
    }

    private static List<String> paths(List<String> levels, int depth) {
        List<String> paths = new ArrayList<>(levels);
        if (depth > 1) {
            paths(levels, depth - 1).forEach(rest -> levels.forEach(level -> paths.add(level + "/" + rest)));
        }
        return paths;
    }

    @Test
    void aFilterGivesNothingThroughOtherProtocols() {
        Principal user = user("ann", "#");
        for (String name : List.of("orders", "#")) {
            assertThat(user.maySend(name)).isFalse();
            assertThat(user.mayReceiveWithoutGroup(name)).isFalse();
            assertThat(user.mayReceive(name)).isFalse();
            assertThat(user.mayViewTopic(name)).isFalse();
        }
        assertThat(user.maySendAnywhere()).isFalse();
        assertThatThrownBy(user::requireList).hasMessageContaining("may not view");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a/#/b", "a+", "dev-${user}", "a/${username}", "$share/g/a", "a\nb"})
    void rejectsAnInvalidFilter(String filter) {
        assertThatThrownBy(() -> MqttRights.check(filter)).hasMessageContaining("expected");
    }

    @Test
    void aFilterIsStoredApartFromTheGrantsThatEarlierVersionsParse() {
        List<Grant> grants = List.of(
                Grant.parse("topic:orders=send"),
                new Grant(Grant.Kind.MQTT, " living room/a=b,%20/温度/${user}/#", Set.of(Right.RECEIVE)));
        String stored =
                new AccountText().format(new Account("ann", Role.APPLICATION, true, null, null, grants, 1, 0, null));
        assertThat(new AccountText().parse(List.of("ann"), stored).grants()).isEqualTo(grants);
        assertThat(stored).contains("grants\1topic:orders=send\2");
    }
}

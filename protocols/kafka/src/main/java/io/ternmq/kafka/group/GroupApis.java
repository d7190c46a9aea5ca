package io.ternmq.kafka.group;

import io.ternmq.coordinator.CoordinatedGroups;
import io.ternmq.kafka.api.ConsumerGroupDescribeApi;
import io.ternmq.kafka.api.ConsumerGroupHeartbeatApi;
import io.ternmq.kafka.api.DeleteGroupsApi;
import io.ternmq.kafka.api.DescribeGroupsApi;
import io.ternmq.kafka.api.FindCoordinatorApi;
import io.ternmq.kafka.api.HeartbeatApi;
import io.ternmq.kafka.api.JoinGroupApi;
import io.ternmq.kafka.api.LeaveGroupApi;
import io.ternmq.kafka.api.ListGroupsApi;
import io.ternmq.kafka.api.OffsetCommitApi;
import io.ternmq.kafka.api.OffsetDeleteApi;
import io.ternmq.kafka.api.OffsetFetchApi;
import io.ternmq.kafka.api.SyncGroupApi;
import io.ternmq.kafka.connection.ApiTable;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.node.messaging.Messaging;
import java.util.function.Predicate;

/** Connects the APIs of consumer groups to their handlers. */
public final class GroupApis {
    private GroupApis() {}

    public static void addTo(
            ApiTable table,
            Messaging messaging,
            AdminEntry admin,
            KafkaBrokers brokers,
            Predicate<String> hasShareMembers) {
        var groups = new CoordinatedGroups(messaging);
        var classic = new ClassicGroupHandlers(groups);
        var incremental = new IncrementalGroupHandlers(groups);
        var offsets = new GroupOffsetHandlers(groups);
        var administration = new GroupAdminHandlers(groups, admin, brokers, hasShareMembers);
        table.add(FindCoordinatorApi.API, new FindCoordinatorHandler(brokers));
        table.add(JoinGroupApi.API, classic::join);
        table.add(SyncGroupApi.API, classic::sync);
        table.add(HeartbeatApi.API, classic::heartbeat);
        table.add(LeaveGroupApi.API, classic::leave);
        table.add(ConsumerGroupHeartbeatApi.API, incremental::heartbeat);
        table.add(ConsumerGroupDescribeApi.API, incremental::describe);
        table.add(OffsetCommitApi.API, offsets::commit);
        table.add(OffsetFetchApi.API, offsets::fetch);
        table.add(OffsetDeleteApi.API, offsets::delete);
        table.add(DescribeGroupsApi.API, administration::describe);
        table.add(ListGroupsApi.API, administration::list);
        table.add(DeleteGroupsApi.API, administration::delete);
    }
}

package io.ternmq.cli.doctor;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.Feature;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Until an upgrade to 0.6 is finalized, names the groups that may be forgotten, and would then fill the disk. */
final class HoldCheck {
    static final String NAME = "retention";

    private static final int NAMED_MAX = 20;

    private HoldCheck() {}

    static Optional<Finding> beforeUpgrade(ServerAdmin admin) {
        if (admin.cluster().upgradeStatus().level()
                >= Feature.RETENTION_HOLDS.firstLevel().number()) {
            return Optional.empty();
        }
        List<GroupView> stopped = Page.all(page -> admin.groups().list("", GroupAdmin.Sort.LAG, page)).stream()
                .filter(group -> group.members() == 0
                        && Names.isConsumerGroup(group.name())
                        && (group.lagMessages() > 0 || !group.topics().isEmpty()))
                .toList();
        if (stopped.isEmpty()) {
            return Optional.of(Finding.ok(NAME, "no group without a consumer holds a topic"));
        }
        String named = stopped.stream()
                .limit(NAMED_MAX)
                .map(group -> group.name() + " (lag " + group.lagMessages() + ")")
                .collect(Collectors.joining(", "));
        return Optional.of(Finding.warn(
                NAME,
                "the retention of version 0.6 keeps what these groups without a consumer have not consumed, or will miss: "
                        + named + (stopped.size() > NAMED_MAX ? ", and " + (stopped.size() - NAMED_MAX) + " more" : ""),
                "run 'tern group delete GROUP' for each that is no longer used"));
    }
}

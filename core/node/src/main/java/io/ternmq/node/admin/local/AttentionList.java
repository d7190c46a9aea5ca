package io.ternmq.node.admin.local;

import io.ternmq.admin.MonitorAdmin.Attention;
import io.ternmq.admin.MonitorAdmin.Severity;
import io.ternmq.admin.common.Issues;
import io.ternmq.broker.admin.AdminService;
import java.util.ArrayList;
import java.util.List;

/** Collects a shard's state for {@link Issues}. */
final class AttentionList {
    private final ShardHealth health;

    AttentionList(ShardHealth health) {
        this.health = health;
    }

    List<Attention> list(AdminService adminService) {
        List<Attention> ofServer = new ArrayList<>();
        for (String reason : health.health().reasons()) {
            ofServer.add(Attention.ofServer(Severity.BAD, reason));
        }
        String openAccessWarning = health.openAccessWarning();
        if (openAccessWarning != null) {
            ofServer.add(Attention.ofServer(Severity.WARN, openAccessWarning));
        }
        return Issues.list(
                ofServer,
                AlertSampler.byGroup(
                        adminService, adminService.backlog().recent().lags()),
                adminService.deadLetters(),
                adminService.transactions());
    }
}

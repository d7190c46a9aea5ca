package io.ternmq.embedded;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.Capability;
import io.ternmq.admin.common.SingleShardAdmin;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.protocol.access.Principal;
import io.ternmq.runtime.message.Awaiting;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's admin calls on the node's admin threads. Application threads are not used, because
 * interrupting one during a read would close a log file.
 */
final class EmbeddedServerAdmin extends SingleShardAdmin {

    private static final AdminCaller APPLICATION = new AdminCaller(Principal.OWNER, EmbeddedClient.HOST, "application");

    private final EmbeddedNode node;

    EmbeddedServerAdmin(EmbeddedNode node) {
        super(EmbeddedTopics.BROKER);
        this.node = node;
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        if (call.operation().area().getReturnType() == AlertAdmin.class) { // only a console has that module
            throw AdminException.unsupported("operation: " + call + " (expected: on a server, or through a console)");
        }
        return Awaiting.get(node.admin().submit(APPLICATION, admin -> Optional.ofNullable(call.applyTo(admin))))
                .orElse(null);
    }

    @Override
    public Set<Capability> capabilities() {
        return EnumSet.complementOf(EnumSet.of(
                Capability.ALERTS, Capability.HISTORY, Capability.MQTT, Capability.CLUSTER, Capability.SCHEMAS));
    }
}

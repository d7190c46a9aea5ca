package io.ternmq.cli.database;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicAdmin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The admin interface of a queue in a database. Such a queue counts as a single shard. Topics, groups, offset resets,
 * dead letters and timers are supported; other operations are rejected as unsupported. A database does not track
 * rates, sizes or ages, so views report these values as 0.
 */
public final class DatabaseAdmin extends ForwardingAdmin implements ServerAdmin {
    private static final String BROKER = "database";

    private final Map<Class<?>, Object> areas;

    public DatabaseAdmin(DatabaseQueueAccess database) {
        this.areas = Map.of(
                TopicAdmin.class, new DatabaseTopicAdmin(database),
                GroupAdmin.class, new DatabaseGroupAdmin(database),
                MemberAdmin.class, new DatabaseMemberAdmin(database),
                OffsetAdmin.class, new DatabaseOffsetAdmin(database),
                DeadLetterAdmin.class, new DatabaseDeadLetterAdmin(database),
                TimerAdmin.class, new DatabaseTimerAdmin(database));
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        Object area = areas.get(call.operation().area().getReturnType());
        if (area == null) {
            throw unsupported(call.operation().area().getName());
        }
        return call.applyToArea(area);
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.TIMERS);
    }

    @Override
    public List<String> shards() {
        return List.of(BROKER);
    }

    @Override
    public AdminAreas shard(String broker) {
        if (!broker.equals(BROKER)) {
            throw AdminException.invalid("broker: " + broker + " (expected: " + BROKER + ")");
        }
        return this;
    }

    @Override
    public List<String> missingShards() {
        return List.of();
    }

    static AdminException unsupported(String what) {
        return AdminException.unsupported(what + ": only for a server, and the queue is in a database");
    }

    /** @param kind topic, group or message */
    static AdminException unknown(String kind, String name) {
        return new AdminException(
                AdminException.Kind.NOT_FOUND, "unknown-" + kind, kind + ": " + name + " (expected: one that exists)");
    }
}

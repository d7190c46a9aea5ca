package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.ServerAdmin;
import java.util.List;

/** The admin interface of a queue that consists of one shard, which is always reachable. */
public abstract class SingleShardAdmin extends ForwardingAdmin implements ServerAdmin {
    private final String name;

    protected SingleShardAdmin(String name) {
        this.name = name;
    }

    @Override
    public final List<String> shards() {
        return List.of(name);
    }

    @Override
    public final AdminAreas shard(String broker) {
        if (!broker.equals(name)) {
            throw AdminException.invalid("broker: " + broker + " (expected: " + name + ")");
        }
        return this;
    }

    @Override
    public final List<String> missingShards() {
        return List.of();
    }
}

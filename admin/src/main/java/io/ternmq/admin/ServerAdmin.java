package io.ternmq.admin;

import java.util.List;
import java.util.Set;

/** Administers a whole TernMQ installation, with all its shards, on behalf of one caller. Not thread-safe. */
public interface ServerAdmin extends AdminAreas {
    Set<Capability> capabilities();

    /** Returns the broker names of the shards, by shard number. */
    List<String> shards();

    /** Returns the operations of one shard alone, or throws if no shard has this broker name. */
    AdminAreas shard(String broker);

    /**
     * Returns the shards that were unreachable during earlier calls on this object. The results of those calls lack the
     * data of these shards.
     */
    List<String> missingShards();
}

package io.ternmq.admin;

import java.util.List;
import java.util.Set;

/** Administers a whole queue on behalf of one caller. Not thread-safe. */
public interface ServerAdmin extends AdminAreas {
    Set<Capability> capabilities();

    /** Returns the broker names of the shards, by shard number. */
    List<String> shards();

    /** Returns the operations of one shard alone, or throws if no shard has this broker name. */
    AdminAreas shard(String broker);

    /** Returns the unreachable shards that the results of this instance have left out so far. */
    List<String> missingShards();
}

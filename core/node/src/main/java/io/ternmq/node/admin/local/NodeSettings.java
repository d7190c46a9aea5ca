package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.SettingAdmin;
import io.ternmq.protocol.access.SettingStore;

/** The settings of a node. A server provides this service, because only it knows them. */
public interface NodeSettings {
    /** For an embedded queue. */
    NodeSettings NONE = store -> {
        throw AdminException.unsupported(
                "settings: of an embedded queue (expected: of a server; an application configures its own queue)");
    };

    /** @param store the metadata shard's key-value records */
    SettingAdmin storedIn(SettingStore store);
}

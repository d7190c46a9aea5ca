package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.SettingAdmin;
import io.ternmq.protocol.access.SettingStore;

/** Access to a node's settings. The server implements it, because only the server knows the settings. */
public interface NodeSettings {
    /** Rejects all access; used by an embedded queue, which has no server settings. */
    NodeSettings NONE = store -> {
        throw AdminException.unsupported("an embedded queue has no server settings; configure it in its application");
    };

    /** @param store the metadata shard's key-value records */
    SettingAdmin storedIn(SettingStore store);
}

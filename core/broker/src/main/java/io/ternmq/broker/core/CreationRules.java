package io.ternmq.broker.core;

import io.ternmq.protocol.naming.Names;

/** The auto-creation settings. */
public record CreationRules(boolean topics, boolean groups) {
    /** Returns whether the named group is auto-created. The groups of RocketMQ's tools always are. */
    public boolean groups(String name) {
        return groups || Names.isSystemGroup(name);
    }
}

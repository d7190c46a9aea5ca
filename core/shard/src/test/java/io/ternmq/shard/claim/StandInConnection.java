package io.ternmq.shard.claim;

import io.ternmq.protocol.member.Connection;

/** An open connection that ignores everything sent to it. */
public class StandInConnection implements Connection {
    @Override
    public String remoteAddress() {
        return "somewhere";
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void membersChanged(String group) {}

    @Override
    public void close() {}
}

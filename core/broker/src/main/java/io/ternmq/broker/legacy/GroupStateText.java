package io.ternmq.broker.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.shard.record.RecordInput;
import java.util.Base64;
import java.util.List;

/** A group's fields in the encoding of control records, as Base64. */
public final class GroupStateText implements LegacyText<GroupState> {

    @Override
    public GroupState parse(List<String> names, String text) {
        var in = new RecordInput(Base64.getDecoder().decode(text));
        return new GroupState(
                GroupState.Type.valueOf(in.string()),
                GroupState.Phase.valueOf(in.string()),
                in.intValue(),
                in.string(),
                in.string(),
                in.string());
    }
}

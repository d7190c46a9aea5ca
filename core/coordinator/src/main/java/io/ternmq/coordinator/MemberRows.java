package io.ternmq.coordinator;

import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.broker.member.StoredMember;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/** The stored form of members. */
final class MemberRows {
    private MemberRows() {}

    static StoredMember encode(MemberState member) {
        MemberIdentity who = member.identity();
        var out = new RecordOutput();
        member.encode(out);
        return new StoredMember(
                new CoordinatedMember(who.id(), who.clientId(), who.address(), who.sinceMs(), member.partitions()),
                who.instanceId(),
                out.toBytes());
    }

    static MemberState decode(GroupState.Type type, StoredMember row) {
        var in = new RecordInput(row.protocolState());
        CoordinatedMember shown = row.shown();
        var who = new MemberIdentity(shown.id(), row.instanceId(), shown.clientId(), shown.address(), shown.sinceMs());
        return type == GroupState.Type.CLASSIC
                ? ClassicMember.decode(who, shown.partitions(), in)
                : IncrementalMember.decode(who, in);
    }

    static void writeNames(Collection<String> names, RecordOutput out) {
        out.intValue(names.size());
        names.forEach(out::string);
    }

    static List<String> readNames(RecordInput in) {
        return IntStream.range(0, in.count(1)).mapToObj(i -> in.string()).toList();
    }
}

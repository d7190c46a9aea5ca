package io.ternmq.broker.legacy;

import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.broker.member.StoredMember;
import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.shard.record.RecordInput;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A member's fields in the encoding of control records, as Base64. */
public final class StoredMemberText implements LegacyText<StoredMember> {

    @Override
    public StoredMember parse(List<String> names, String text) {
        var in = new RecordInput(Base64.getDecoder().decode(text));
        String id = in.string();
        String clientId = in.string();
        String address = in.string();
        long sinceMs = in.longValue();
        Map<String, List<Integer>> partitions = new TreeMap<>();
        for (int count = in.count(1); count > 0; count--) {
            partitions.put(in.string(), IntStream.of(in.ints()).boxed().toList());
        }
        var shown = new CoordinatedMember(id, clientId, address, sinceMs, partitions);
        boolean isStatic = in.bool();
        String instanceId = in.string();
        return new StoredMember(shown, isStatic ? instanceId : null, in.rest());
    }
}

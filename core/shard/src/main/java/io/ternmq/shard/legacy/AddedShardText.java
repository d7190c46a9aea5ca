package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.shard.catalog.AddedShard;
import java.util.List;
import java.util.stream.Collectors;

/** {@code NUMBER,ID=ADDRESS,ID=ADDRESS}. */
public final class AddedShardText implements LegacyText<AddedShard> {

    @Override
    public AddedShard parse(List<String> names, String text) {
        List<String> parts = List.of(text.split(",", -1));
        return new AddedShard(
                Integer.parseInt(parts.get(0)),
                parts.stream()
                        .skip(1)
                        .map(founder -> founder.split("=", 2))
                        .collect(Collectors.toMap(founder -> founder[0], founder -> founder[1])));
    }
}

package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.shard.ClockGaps;
import java.util.ArrayList;
import java.util.List;

/** The time of writing, then the end and the length of each gap, joined by spaces. */
public final class ClockGapsText implements LegacyText<ClockGaps> {

    @Override
    public ClockGaps parse(List<String> names, String text) {
        List<ClockGaps.Gap> gaps = new ArrayList<>();
        String[] fields = text.split(" ", -1);
        for (int i = 1; i + 1 < fields.length; i += 2) {
            gaps.add(new ClockGaps.Gap(Long.parseLong(fields[i]), Long.parseLong(fields[i + 1])));
        }
        return new ClockGaps(Long.parseLong(fields[0]), gaps);
    }
}

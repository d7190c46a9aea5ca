package io.ternmq.pubsub.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.pubsub.StoredRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One line for each rule: {@code END_MS RULE}. */
public final class StoredRulesText implements LegacyText<StoredRules> {

    @Override
    public StoredRules parse(List<String> names, String text) {
        Map<String, Long> endsMs = new LinkedHashMap<>();
        text.lines().map(line -> line.split(" ", 2)).forEach(words -> endsMs.put(words[1], Long.parseLong(words[0])));
        return new StoredRules(endsMs);
    }
}

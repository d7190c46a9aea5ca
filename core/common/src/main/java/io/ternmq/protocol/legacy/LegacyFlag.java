package io.ternmq.protocol.legacy;

import java.util.List;

/** A row that means something by existing, and always has the same text. */
public record LegacyFlag(String text) implements TextForm<Boolean> {
    @Override
    public String format(Boolean value) {
        return text;
    }

    @Override
    public Boolean parse(List<String> names, String stored) {
        return true;
    }
}

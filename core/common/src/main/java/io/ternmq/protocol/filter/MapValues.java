package io.ternmq.protocol.filter;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

final class MapValues extends PropertyValues {
    private byte[] bytes = {};

    MapValues(List<String> names) {
        super(names);
    }

    /** Loads the properties that the filter references. An empty value counts as missing, as in records. */
    void load(Map<String, String> properties) {
        clear();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        String[] names = names();
        for (int slot = 0; slot < names.length; slot++) {
            String value = properties.get(names[slot]);
            if (value != null && !value.isEmpty()) {
                byte[] text = value.getBytes(StandardCharsets.UTF_8);
                found(slot, all.size(), text.length);
                all.writeBytes(text);
            }
        }
        bytes = all.toByteArray();
    }

    @Override
    byte byteAt(int index) {
        return bytes[index];
    }
}

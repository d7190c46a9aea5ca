package io.ternmq.broker.legacy;

import io.ternmq.broker.account.AccessToken;
import io.ternmq.protocol.legacy.TextForm;
import io.ternmq.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;

/** A token in the format of message properties. */
public final class AccessTokenText implements TextForm<AccessToken> {
    @Override
    public String format(AccessToken value) {

        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("user", value.user());
        if (!value.label().isEmpty()) {
            fields.put("label", value.label());
        }
        fields.put("created", Long.toString(value.createdMs()));
        fields.put("expires", Long.toString(value.expiresMs()));
        return new String(MessageProperties.format(fields), StandardCharsets.UTF_8);
    }

    @Override
    public AccessToken parse(List<String> names, String text) {

        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Map<String, String> fields = MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
        return new AccessToken(
                names.get(0),
                Objects.requireNonNull(fields.get("user")),
                fields.getOrDefault("label", ""),
                Long.parseLong(fields.getOrDefault("created", "0")),
                Long.parseLong(fields.getOrDefault("expires", Long.toString(Long.MAX_VALUE))));
    }
}

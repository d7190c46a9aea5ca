package io.ternmq.http.api;

import io.ternmq.admin.MessageAdmin;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.RawJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Changes to a message that is resent; omitted properties stay unchanged. */
public record EditBody(
        @Nullable String topic,
        @Nullable RawJson body,
        BodyText.@Nullable Encoding encoding,
        @Nullable Map<String, String> properties) {
    static final EditBody NOTHING = new EditBody(null, null, null, null);

    MessageAdmin.Edit edit() {
        return new MessageAdmin.Edit(topic, body == null ? null : BodyText.bytes(body, encoding), properties);
    }
}

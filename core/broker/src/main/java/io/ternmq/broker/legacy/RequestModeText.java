package io.ternmq.broker.legacy;

import io.ternmq.broker.assignment.RequestMode;
import io.ternmq.protocol.legacy.LegacyText;
import java.util.List;

/** {@code POP 2} or {@code PULL 0}. Clients of version 0.1 could store any text, which counts as the latter. */
public final class RequestModeText implements LegacyText<RequestMode> {

    @Override
    public RequestMode parse(List<String> names, String text) {
        try {
            return text.startsWith("POP ")
                    ? new RequestMode(true, Integer.parseInt(text.substring("POP ".length())))
                    : new RequestMode(false, 0);
        } catch (NumberFormatException e) {
            return new RequestMode(false, 0);
        }
    }
}

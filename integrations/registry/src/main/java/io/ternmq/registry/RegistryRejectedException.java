package io.ternmq.registry;

import java.io.IOException;

final class RegistryRejectedException extends IOException {

    private static final long serialVersionUID = 1;
    private static final int TEXT_LENGTH_MAX = 300;

    /** @param body the response body, or its {@code message} member if it is JSON; truncated for display */
    RegistryRejectedException(int status, String body) {
        super(status + " " + shortened(message(body)).strip());
    }

    RegistryRejectedException(String reason) {
        super(reason);
    }

    private static String message(String body) {
        try {
            String message = RegistryJson.read(body).text("message");
            return message.isEmpty() ? body : message;
        } catch (IOException plainText) {
            return body;
        }
    }

    private static String shortened(String text) {
        return text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "…" : text;
    }
}

package io.ternmq.registry;

import java.io.IOException;

/** The registry responded with an error status. */
final class RefusedException extends IOException {

    private static final long serialVersionUID = 1;
    private static final int TEXT_LENGTH_MAX = 300;

    /** @param answer the response body, or its {@code message} member if it is JSON; truncated for display */
    RefusedException(int status, String answer) {
        super(status + " " + shortened(message(answer)).strip());
    }

    private static String message(String answer) {
        try {
            String message = Json.text(Json.read(answer), "message");
            return message.isEmpty() ? answer : message;
        } catch (IOException plainText) {
            return answer;
        }
    }

    private static String shortened(String text) {
        return text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "…" : text;
    }
}

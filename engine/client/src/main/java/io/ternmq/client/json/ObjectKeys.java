package io.ternmq.client.json;

/**
 * Repairs RocketMQ's maps with object keys, <code>{{"queueId":1}:5}</code>, by quoting each key:
 * <code>{"{\"queueId\":1}":5}</code>. Other syntax errors are left to the parser. Single-use and not thread-safe.
 */
final class ObjectKeys {

    private final String json;
    private final StringBuilder out;
    /** The stack of closing brackets for the open objects and arrays. */
    private final StringBuilder open = new StringBuilder();

    private int at;

    private ObjectKeys(String json) {
        this.json = json;
        this.out = new StringBuilder(json.length() + json.length() / 4);
    }

    static String quoteKeys(String json) {
        return new ObjectKeys(json).quoteKeys();
    }

    private String quoteKeys() {
        boolean keyIsNext = false;
        while (at < json.length()) {
            char c = json.charAt(at);
            if (c == '{' && keyIsNext) {
                keyIsNext = false;
                quote(skipObject());
                continue;
            }
            if (!Character.isWhitespace(c)) {
                keyIsNext = c == '{' || (c == ',' && isInObject());
            }
            nest(c);
            int from = at;
            at = c == '"' ? endOfString(at) : at + 1;
            out.append(json, from, at);
        }
        return out.toString();
    }

    private void nest(char c) {
        switch (c) {
            case '{' -> open.append('}');
            case '[' -> open.append(']');
            case '}', ']' -> open.setLength(Math.max(0, open.length() - 1));
            default -> {
                // other characters do not change the nesting
            }
        }
    }

    private boolean isInObject() {
        return !open.isEmpty() && open.charAt(open.length() - 1) == '}';
    }

    private String skipObject() {
        int from = at;
        int depth = 0;
        do {
            char c = json.charAt(at);
            depth += c == '{' ? 1 : c == '}' ? -1 : 0;
            at = c == '"' ? endOfString(at) : at + 1;
        } while (depth > 0 && at < json.length());
        return json.substring(from, at);
    }

    /**
     * Returns the index after the closing quote of the string that starts at {@code from}, or the input length if it
     * is unterminated.
     */
    private int endOfString(int from) {
        for (int i = from + 1; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c == '"') {
                return i + 1;
            }
            i += c == '\\' ? 1 : 0;
        }
        return json.length();
    }

    private void quote(String object) {
        out.append('"')
                .append(object.replace("\\", "\\\\").replace("\"", "\\\""))
                .append('"');
    }
}

package io.ternmq.engine;

import java.util.Map;

/** The fields of a stored message that the Java API hides. Each engine's {@link StoredMessage#origin} has them. */
public interface StoredFields {

    StoredFields NONE = new Plain(Map.of(), 0);
    /** Returns the system properties. The map may also hold the user properties. */
    Map<String, String> reserved();

    /** Returns RocketMQ's application-defined flag. */
    int flag();

    /** Returns whether the body is known to be still compressed, because it is corrupt or its codec is missing. */
    boolean isPacked();

    /** The fields of a message whose origin needs nothing else. */
    record Plain(Map<String, String> reserved, int flag) implements StoredFields {
        @Override
        public boolean isPacked() {
            return false;
        }
    }
}

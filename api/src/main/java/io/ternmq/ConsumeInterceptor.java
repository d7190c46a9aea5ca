package io.ternmq;

import java.util.List;

/** Intercepts calls to message handlers. Implementations must be thread-safe. */
@FunctionalInterface
public interface ConsumeInterceptor {

    /** The rest of the chain: the remaining interceptors, then the handler. */
    @FunctionalInterface
    interface Next {

        /**
         * Invokes the rest of the chain.
         *
         * @throws Exception if the handler throws
         */
        void proceed() throws Exception;
    }

    /**
     * Wraps the handling of messages. Returning without calling {@code next} skips the handler and acknowledges the
     * messages.
     *
     * @param group the consumer group
     * @param messages a single message or a batch
     * @param next the rest of the chain; call it at most once
     * @throws Exception to retry the messages
     */
    void around(String group, List<ReceivedMessage> messages, Next next) throws Exception;
}

package io.ternmq.broker.core;

import io.ternmq.broker.account.Principal;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Dispatches generic admin requests made of string maps, for protocols that have no dedicated request type. Handlers
 * register by subject. Thread-safe.
 */
public final class GenericRequests {
    private static final Set<String> READ_ACTIONS = Set.of("list", "get");

    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();

    /** Handles the requests for one subject. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles a request asynchronously.
         *
         * @param name the target resource; empty for all
         * @param fields additional arguments
         * @return the resources after the action; fails with a {@link RejectedException} if the request is rejected
         */
        CompletableFuture<List<Map<String, String>>> handle(String action, String name, Map<String, String> fields);
    }

    public void register(String subject, Handler handler) {
        handlers.put(subject, handler);
    }

    /**
     * Authorizes and dispatches a request. {@code list} and {@code get} need read access; other actions need the
     * operator role.
     */
    public CompletableFuture<List<Map<String, String>>> dispatch(
            Principal principal, String subject, String action, String name, Map<String, String> fields) {
        if (READ_ACTIONS.contains(action)) {
            principal.requireRead();
        } else {
            principal.requireOperator();
        }
        Handler handler = handlers.get(subject);
        return handler == null
                ? CompletableFuture.failedFuture(new RejectedException(
                        ErrorCode.STOPPED, subject + ": not available yet (expected: a retry shortly)"))
                : handler.handle(action, name, fields);
    }
}

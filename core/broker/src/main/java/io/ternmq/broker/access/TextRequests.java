package io.ternmq.broker.access;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Dispatches generic admin requests made of string maps, for protocols that have no dedicated request type. Handlers
 * register by subject. Thread-safe.
 */
public final class TextRequests {
    private static final Set<String> LOOKING = Set.of("list", "get");

    private final Map<String, Answerer> answerers = new ConcurrentHashMap<>();

    /** Handles the requests for one subject. */
    @FunctionalInterface
    public interface Answerer {
        /**
         * Handles a request asynchronously.
         *
         * @param name the target resource; empty for all
         * @param fields additional arguments
         * @return the resources after the action; fails with a {@link RefusedException} if the request is rejected
         */
        CompletableFuture<List<Map<String, String>>> answer(String action, String name, Map<String, String> fields);
    }

    public void sign(String subject, Answerer answerer) {
        answerers.put(subject, answerer);
    }

    /**
     * Authorizes and dispatches a request. {@code list} and {@code get} need read access; other actions need the
     * operator role.
     */
    public CompletableFuture<List<Map<String, String>>> ask(
            Principal who, String subject, String action, String name, Map<String, String> fields) {
        if (LOOKING.contains(action)) {
            who.toLook();
        } else {
            who.toOperate();
        }
        Answerer answerer = answerers.get(subject);
        return answerer == null
                ? CompletableFuture.failedFuture(
                        new RefusedException(Refusal.STOPPED, subject + ": not available yet (expected: a retry shortly)"))
                : answerer.answer(action, name, fields);
    }
}

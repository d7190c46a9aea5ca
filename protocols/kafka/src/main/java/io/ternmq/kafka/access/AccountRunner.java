package io.ternmq.kafka.access;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.kafka.admin.AdminRejection;
import io.ternmq.kafka.admin.PartRunner;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaExchange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the parts of a request that concerns users, and gives their rejections the errors of such a request. */
final class AccountRunner {
    private final PartRunner runner;

    AccountRunner(PartRunner runner) {
        this.runner = runner;
    }

    /** @param value null after a rejection */
    record Outcome<R>(
            KafkaError error,
            @Nullable String message,
            @Nullable R value) {}

    /** @param completion gets the outcome of each distinct part, in their order, on the client's event loop */
    <P, R> void run(
            KafkaExchange<?> exchange,
            Collection<P> parts,
            KafkaError ifInvalid,
            BiFunction<AccountAdmin, P, R> work,
            Consumer<Map<P, Outcome<R>>> completion) {
        List<P> distinct = parts.stream().distinct().toList();
        runner.<P, Outcome<R>>run(
                exchange.connection(),
                distinct,
                (admin, caller, part) -> new Outcome<>(KafkaError.NONE, null, work.apply(admin.accounts(), part)),
                ifInvalid,
                (part, rejection) -> new Outcome<>(error(rejection), rejection.getMessage(), null),
                outcomes -> {
                    Map<P, Outcome<R>> byPart = new LinkedHashMap<>();
                    for (int i = 0; i < outcomes.size(); i++) {
                        byPart.put(distinct.get(i), outcomes.get(i));
                    }
                    completion.accept(byPart);
                });
    }

    <R> void read(KafkaExchange<?> exchange, Function<AccountAdmin, R> query, Consumer<Outcome<R>> completion) {
        run(
                exchange,
                List.of(query),
                KafkaError.INVALID_REQUEST,
                (accounts, part) -> part.apply(accounts),
                outcomes -> outcomes.values().forEach(completion));
    }

    private static KafkaError error(AdminRejection rejection) {
        return switch (rejection.error()) {
            case TOPIC_AUTHORIZATION_FAILED -> KafkaError.CLUSTER_AUTHORIZATION_FAILED;
            case UNKNOWN_TOPIC_OR_PARTITION -> KafkaError.RESOURCE_NOT_FOUND;
            default -> rejection.error();
        };
    }
}

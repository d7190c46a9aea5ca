package io.ternmq.coordinator.transaction;

import io.ternmq.protocol.request.RejectedException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The transaction coordinator's response.
 *
 * @param detail explains the error; empty if there is none
 * @param value null after an error
 */
public record TransactionReply<T>(
        TransactionError error, String detail, @Nullable T value) {

    static <T> TransactionReply<T> of(T value) {
        return new TransactionReply<>(TransactionError.NONE, "", value);
    }

    static <T> TransactionReply<T> failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        if (cause instanceof TransactionRejection rejection) {
            return new TransactionReply<>(rejection.error(), String.valueOf(rejection.getMessage()), null);
        } else if (cause instanceof RejectedException rejection) {
            TransactionError error = switch (rejection.errorCode()) {
                case NOT_PERMITTED, UNAUTHENTICATED -> TransactionError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
                case TOO_LARGE -> TransactionError.POLICY_VIOLATION;
                default -> TransactionError.COORDINATOR_NOT_AVAILABLE;
            };
            return new TransactionReply<>(error, rejection.detail(), null);
        }
        return new TransactionReply<>(TransactionError.COORDINATOR_NOT_AVAILABLE, cause.toString(), null);
    }
}

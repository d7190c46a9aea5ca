package io.ternmq.spring.boot;

import io.ternmq.TernMQException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports concisely why a queue could not be opened, instead of printing nested exceptions. */
final class RefusedQueueAnalyzer extends AbstractFailureAnalyzer<RefusedQueueException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, RefusedQueueException cause) {
        String action = cause.getCause() instanceof TernMQException
                ? "Make sure that the queue exists and is accessible, or change '" + cause.prefix() + ".address'."
                : "Change the properties that begin with '" + cause.prefix() + ".'.";
        return new FailureAnalysis(
                "The queue of the properties '" + cause.prefix() + ".*' could not be opened:\n\n    "
                        + cause.getMessage(),
                action + " In a test, @TernTest replaces the queue with one in memory.",
                cause);
    }
}

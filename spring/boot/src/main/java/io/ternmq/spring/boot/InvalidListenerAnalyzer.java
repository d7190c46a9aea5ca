package io.ternmq.spring.boot;

import io.ternmq.spring.listener.InvalidListenerException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports an invalid listener concisely at startup. */
final class InvalidListenerAnalyzer extends AbstractFailureAnalyzer<InvalidListenerException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, InvalidListenerException cause) {
        return new FailureAnalysis(
                "A listener cannot start:\n\n    " + cause.getMessage(),
                "Change its @TernListener, or the properties that begin with 'ternmq.consumer.'.",
                cause);
    }
}

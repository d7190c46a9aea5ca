package io.ternmq.spring.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains at startup how to set the missing address. */
final class MissingAddressAnalyzer extends AbstractFailureAnalyzer<MissingAddressException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, MissingAddressException cause) {
        return new FailureAnalysis(
                "No TernMQ address is configured: the property '" + cause.property() + "' is missing.",
                """
                Set it in application.properties to one of these:

                    %1$s=file:./data                 in this process, stored in a directory
                    %1$s=tern://localhost:9876       on a server
                    %1$s=jdbc:                       in the database of the application's DataSource
                    %1$s=mem:                        in memory, gone with the process
                """.formatted(cause.property()),
                cause);
    }
}

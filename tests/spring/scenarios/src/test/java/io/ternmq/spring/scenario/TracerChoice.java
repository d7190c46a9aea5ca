package io.ternmq.spring.scenario;

import java.util.Locale;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** The class path has two tracers. An application gets Brave unless it sets {@code scenario.opentelemetry}. */
final class TracerChoice implements AutoConfigurationImportFilter, EnvironmentAware {

    private String excluded;

    @Override
    public void setEnvironment(Environment environment) {
        excluded = environment.containsProperty("scenario.opentelemetry") ? "brave" : "opentelemetry";
    }

    @Override
    public boolean[] match(String[] classNames, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classNames.length];
        for (int i = 0; i < classNames.length; i++) {
            matches[i] = classNames[i] == null
                    || !classNames[i].toLowerCase(Locale.ROOT).contains(excluded);
        }
        return matches;
    }
}

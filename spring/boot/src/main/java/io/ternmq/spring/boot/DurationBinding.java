package io.ternmq.spring.boot;

import io.ternmq.admin.text.DurationText;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Lets the durations under {@code ternmq} use TernMQ's notation, such as {@code 90 seconds}, besides Spring Boot's. A
 * converter would also change the application's own properties.
 */
final class DurationBinding implements ConfigurationPropertiesBindHandlerAdvisor {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("ternmq");

    @Override
    public BindHandler apply(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                ConfigurationProperty property = context.getConfigurationProperty();
                boolean isOurs = PREFIX.isAncestorOf(name) && target.getType().toClass() == Duration.class;
                // These are timeouts and delays, so M means minutes, as it does to Spring Boot.
                Optional<Duration> parsed = isOurs && property != null
                        ? DurationText.parse(property.getValue().toString(), Duration.ZERO)
                        : Optional.empty();
                return parsed.isPresent() ? parsed.get() : super.onFailure(name, target, context, error);
            }
        };
    }
}

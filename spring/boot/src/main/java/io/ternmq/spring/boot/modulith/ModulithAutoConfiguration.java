package io.ternmq.spring.boot.modulith;

import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.support.DelegatingEventExternalizer;

/**
 * Sends events annotated with {@code @Externalized("topic::#{key}")}. Modulith triggers the send after the publishing
 * transaction commits, and again after a restart for unsent events.
 */
@AutoConfiguration
@AutoConfigureAfter(name = ModulithAutoConfiguration.EXTERNALIZATION, value = TernMQAutoConfiguration.class)
@ConditionalOnClass(DelegatingEventExternalizer.class)
@ConditionalOnBean({TernTemplate.class, EventExternalizationConfiguration.class})
@ConditionalOnProperty(name = "spring.modulith.events.externalization.enabled", matchIfMissing = true)
public final class ModulithAutoConfiguration {

    static final String EXTERNALIZATION =
            "org.springframework.modulith.events.config.EventExternalizationAutoConfiguration";

    ModulithAutoConfiguration() {}

    @Bean
    DelegatingEventExternalizer ternEventExternalizer(
            EventExternalizationConfiguration configuration,
            TernTemplate template,
            Environment environment,
            BeanFactory beans) {
        EventRouting routing = new EventRouting(environment, beans);
        if (AutoConfigurationPackages.has(beans)) {
            routing.verify(AutoConfigurationPackages.get(beans));
        }
        return new DelegatingEventExternalizer(
                configuration,
                (target, event) ->
                        template.sendAsync(routing.message(target, event, configuration.getHeadersFor(event))));
    }
}

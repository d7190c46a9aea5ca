package io.ternmq.spring.boot;

import io.ternmq.TernMQ;
import io.ternmq.spring.TernTemplate;
import java.util.Map;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers a queue bean and a template bean for each name under {@code ternmq.connections}. These beans are injected
 * only where that name is given as a qualifier.
 */
final class NamedConnections implements ImportBeanDefinitionRegistrar {

    static final String QUEUE_SUFFIX = "TernMQ";

    private final Environment environment;

    NamedConnections(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
        Binder.get(environment)
                .bind("ternmq.connections", Bindable.mapOf(String.class, Object.class))
                .orElse(Map.of())
                .keySet()
                .forEach(name -> {
                    register(registry, name, name + QUEUE_SUFFIX, TernMQ.class, "namedQueue");
                    register(registry, name, name + "TernTemplate", TernTemplate.class, "namedTemplate");
                });
    }

    private static void register(
            BeanDefinitionRegistry registry, String connection, String bean, Class<?> type, String method) {
        RootBeanDefinition definition = new RootBeanDefinition(type);
        definition.setFactoryBeanName(TernMQAutoConfiguration.NAME);
        definition.setFactoryMethodName(method);
        definition.getConstructorArgumentValues().addIndexedArgumentValue(0, connection);
        definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, connection));
        definition.setDefaultCandidate(false);
        registry.registerBeanDefinition(bean, definition);
    }
}

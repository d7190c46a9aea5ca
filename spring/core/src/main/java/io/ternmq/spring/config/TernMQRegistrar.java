package io.ternmq.spring.config;

import io.ternmq.TernMQ;
import io.ternmq.spring.listener.ListenerDefaults;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Registers the beans configured by the attributes of {@link EnableTernMQ}. */
final class TernMQRegistrar implements ImportBeanDefinitionRegistrar {

    private final Environment environment;

    TernMQRegistrar(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
        MergedAnnotation<EnableTernMQ> annotation = importing.getAnnotations().get(EnableTernMQ.class);
        register(registry, "ternMQ", TernMQ.class, "open", annotation.getString("address"));
        register(registry, "ternListenerDefaults", ListenerDefaults.class, "ofGroup", annotation.getString("group"));
    }

    private void register(
            BeanDefinitionRegistry registry, String name, Class<?> type, String factoryMethod, String attribute) {
        if (!attribute.isEmpty()) {
            registry.registerBeanDefinition(
                    name,
                    BeanDefinitionBuilder.rootBeanDefinition(type, factoryMethod)
                            .addConstructorArgValue(environment.resolveRequiredPlaceholders(attribute))
                            .getBeanDefinition());
        }
    }
}

package io.ternmq.spring.boot.modulith;

import io.ternmq.Message;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.env.Environment;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.modulith.events.Externalized;
import org.springframework.modulith.events.RoutingTarget;
import org.springframework.modulith.events.support.BrokerRouting;

/** Maps Modulith's routing targets to topics and keys. Thread-safe. */
final class EventRouting {

    /**
     * Matches the characters that become hyphens in a topic name. They occur in targets that Modulith derives from a
     * class name, such as {@code order.OrderPlaced}. Dollar signs are illegal in topic names. Dots are replaced to
     * match the names of existing topics.
     */
    private static final Pattern CLASS_NAME_SEPARATOR = Pattern.compile("[.$]");

    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9_%|-]{0,127}");

    private final Environment environment;
    private final StandardEvaluationContext expressions = new StandardEvaluationContext();

    EventRouting(Environment environment, BeanFactory beans) {
        this.environment = environment;
        expressions.setBeanResolver(new BeanFactoryResolver(beans));
    }

    Message message(RoutingTarget target, Object event, Map<String, Object> headers) {
        RoutingTarget.RoutingTargetBuilder resolved =
                RoutingTarget.forTarget(environment.resolveRequiredPlaceholders(target.getTarget()));
        String keyExpression = target.getKey();
        BrokerRouting routing = BrokerRouting.of(
                keyExpression == null
                        ? resolved.withoutKey()
                        : resolved.andKey(environment.resolveRequiredPlaceholders(keyExpression)),
                expressions);
        Message message = Message.to(topic(routing.getTarget(event))).body(event);
        // Without a key expression, Modulith would return the target expression as the key.
        String key = keyExpression == null ? null : routing.getKey(event);
        if (key != null) {
            message = message.key(key);
        }
        for (Map.Entry<String, Object> header : headers.entrySet()) {
            message = message.property(header.getKey(), String.valueOf(header.getValue()));
        }
        return message;
    }

    private static String topic(String target) {
        return CLASS_NAME_SEPARATOR.matcher(target).replaceAll("-");
    }

    /**
     * Checks the {@code @Externalized} annotations in the given packages at startup, because a failure to send an
     * event later is only logged.
     *
     * @throws IllegalStateException if a placeholder is unresolved or a target cannot be a topic
     */
    void verify(List<String> packages) {
        var scanner = new ClassPathScanningCandidateComponentProvider(false, environment) {
            @Override
            protected boolean isCandidateComponent(AnnotatedBeanDefinition event) {
                return true;
            }
        };
        scanner.addIncludeFilter(new AnnotationTypeFilter(Externalized.class));
        for (String name : packages) {
            scanner.findCandidateComponents(name).forEach(this::verify);
        }
    }

    private void verify(BeanDefinition event) {
        Map<String, Object> attributes = Objects.requireNonNull(
                ((AnnotatedBeanDefinition) event).getMetadata().getAnnotationAttributes(Externalized.class.getName()));
        String declared = String.valueOf(attributes.get("value"));
        String where = "@Externalized(\"" + declared + "\") on " + event.getBeanClassName() + ": ";
        String target;
        try {
            target = environment
                    .resolveRequiredPlaceholders(declared)
                    .split("::", 2)[0]
                    .strip();
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(where + e.getMessage(), e);
        }
        if (!target.startsWith("#{") && !TOPIC.matcher(topic(target)).matches()) {
            throw new IllegalStateException(where + "topic: '" + target
                    + "' (expected: up to 127 letters, digits, dots, hyphens and underscores)");
        }
    }
}

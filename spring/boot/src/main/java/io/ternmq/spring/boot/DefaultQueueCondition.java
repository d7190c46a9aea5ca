package io.ternmq.spring.boot;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Decides whether to open the default queue. Matches unless the application configures only named connections. */
final class DefaultQueueCondition extends SpringBootCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConditionMessage.Builder message = ConditionMessage.forCondition("Default queue");
        if (context.getEnvironment().containsProperty("ternmq.address")) {
            return ConditionOutcome.match(message.because("ternmq.address is set"));
        }
        boolean hasNamed = Binder.get(context.getEnvironment())
                .bind("ternmq.connections", Bindable.mapOf(String.class, Object.class))
                .isBound();
        return new ConditionOutcome(
                !hasNamed, message.because(hasNamed ? "only ternmq.connections is set" : "no other queue is set"));
    }
}

package io.ternmq.spring.cloud;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.cloud.function.context.FunctionCatalog;
import org.springframework.cloud.function.context.catalog.SimpleFunctionRegistry.FunctionInvocationWrapper;
import org.springframework.cloud.stream.function.BindableFunctionProxyFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** Reads each binding's {@link AckMode}. */
final class AckModes {
    static final String DEFAULTS_PREFIX = "spring.cloud.stream.ternmq.default";

    private static final String SUFFIX = ".consumer.ack-mode";

    /** Spring Cloud Stream's name for the application's context, in a binder's context that is not its child. */
    private static final String OUTER_CONTEXT = "outerContext";

    private final ApplicationContext context;

    AckModes(ApplicationContext context) {
        this.context = context;
    }

    AckMode of(String binding) {
        String property = "spring.cloud.stream.ternmq.bindings." + binding + SUFFIX;
        Environment environment = context.getEnvironment();
        String value = environment.getProperty(property, environment.getProperty(DEFAULTS_PREFIX + SUFFIX, ""));
        if (value.equalsIgnoreCase("manual")) {
            return AckMode.MANUAL;
        }
        if (value.isEmpty() ? !isReactive(binding) : value.equalsIgnoreCase("auto")) {
            return AckMode.AUTO;
        }
        throw new IllegalArgumentException(property + ": '" + value + "' (expected: manual, if the function calls each"
                + " message's Acknowledgement; or auto, with which a reactive function can lose messages)");
    }

    private boolean isReactive(String binding) {
        ApplicationContext application = context.containsBean(OUTER_CONTEXT)
                ? context.getBean(OUTER_CONTEXT, ApplicationContext.class)
                : context;
        for (BindableFunctionProxyFactory bound : BeanFactoryUtils.beansOfTypeIncludingAncestors(
                        application, BindableFunctionProxyFactory.class)
                .values()) {
            if (bound.isFunctionExist() && bound.getInputs().contains(binding)) {
                FunctionInvocationWrapper function =
                        application.getBean(FunctionCatalog.class).lookup(bound.getFunctionDefinition());
                return bound.getInputs().size() > 1
                        || (function != null
                                && (function.isInputTypePublisher()
                                        || (!function.isConsumer() && function.isOutputTypePublisher())));
            }
        }
        return false;
    }
}

package io.ternmq.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.ReflectiveProcessor;

/** Registers AOT reflection hints for a listener method and for the types that it reads and writes as JSON. */
final class ListenerReflection implements ReflectiveProcessor {

    private final BindingReflectionHintsRegistrar bodies = new BindingReflectionHintsRegistrar();

    ListenerReflection() {}

    @Override
    public void registerReflectionHints(ReflectionHints hints, AnnotatedElement element) {
        if (element instanceof Method method) {
            hints.registerMethod(method, ExecutableMode.INVOKE);
            for (Type parameter : method.getGenericParameterTypes()) {
                bodies.registerReflectionHints(hints, parameter);
            }
            bodies.registerReflectionHints(hints, method.getGenericReturnType());
        }
    }
}

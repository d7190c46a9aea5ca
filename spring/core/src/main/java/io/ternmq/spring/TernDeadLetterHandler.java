package io.ternmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Has a method handle the dead letters of the {@link TernListener} methods of the same class, on their topics. It takes the same parameters. Dead letters stay where they are, so
 * they can still be listed and sent again.
 *
 * <pre>{@code
 * @TernDeadLetterHandler
 * void giveUp(ReceivedMessage order) { … }
 * }</pre>
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective(ListenerReflection.class)
public @interface TernDeadLetterHandler {

    /**
     * Whose dead letters, where the class has listeners of several groups.
     *
     * @return consumer groups; by default those of all listeners of the class
     */
    String[] groups() default {};
}

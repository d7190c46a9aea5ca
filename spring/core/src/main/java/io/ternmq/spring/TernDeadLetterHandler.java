package io.ternmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method that handles the dead letters of the {@link TernListener} methods in the same class, for their
 * topics. It accepts the same parameters. Handled dead letters are retained, so they can still be listed and redriven.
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
     * The consumer groups whose dead letters to handle, if the class has listeners of several groups.
     *
     * @return the groups; by default those of all listeners in the class
     */
    String[] groups() default {};
}

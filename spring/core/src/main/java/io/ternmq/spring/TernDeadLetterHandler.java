package io.ternmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method that handles dead letters. It receives those from the topics of the {@link TernListener} methods in
 * the same class, and accepts the same parameters as a listener. Handled dead letters are retained, so they can still
 * be listed and redriven.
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

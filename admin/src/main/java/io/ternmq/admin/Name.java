package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a parameter, a result or a record component that holds names of topics or groups. On a list, the annotation
 * applies to the items; on a map, it applies to the keys. Implementations use the {@linkplain NameEscaping stored
 * form}, and {@link EscapingAdmin} converts names to and from that form.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PARAMETER, ElementType.METHOD, ElementType.RECORD_COMPONENT})
public @interface Name {
    Of value() default Of.TOPIC;

    /** What the text holds. */
    enum Of {
        /** A topic's name, or a message that contains names. */
        TOPIC,
        GROUP,
        /** The name of a topic, of a group, or of something else. */
        ANY,
        /** The labels of a metric, in Prometheus' notation. */
        LABELS
    }
}

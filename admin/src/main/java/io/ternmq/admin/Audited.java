package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks an operation as a change. It is written to the audit log and, by default, needs the operator role. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Audited {
    /** The action in the audit log, such as {@code group reset}. */
    String value();

    /**
     * The name of each parameter in the entry. {@code subject} is the affected resource, {@code *} stands for the
     * components of a record, and a parameter with an empty name or none is left out.
     */
    String[] parameters() default {"subject", "*"};
}

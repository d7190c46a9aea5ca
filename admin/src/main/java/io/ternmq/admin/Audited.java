package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Map;

/** Marks an operation as a change. It is written to the audit log and, by default, needs the operator role. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Audited {
    /** The action in the audit log, such as {@code group reset}. A parameter named {@code action} is appended to it. */
    String value();

    /**
     * The names under which the operation's parameters appear in the audit entry, in parameter order. The name {@code
     * subject} marks the affected resource, and so does {@code handle} for a delayed message. The name {@code *} logs
     * each component of a record. A parameter whose name is empty or not listed is left out of the entry.
     */
    String[] parameters() default {"subject", "*"};

    /** The name under which the result appears in the audit entry; {@code *} for a {@link Result}; empty for none. */
    String result() default "";

    /** Whether a second call changes nothing more, so that a client may repeat a call whose response was lost. */
    boolean idempotent() default false;

    /** A result with the real counts of a change, and the old values that are needed to undo it. */
    interface Result {
        Map<String, String> auditDetails();
    }
}

package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The role that an operation needs, if it is not the default: operator for a change, otherwise reader. An operation
 * that is open to {@link Role#APPLICATION} checks the caller's grants on its topic or group.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Requires {
    Role value();
}

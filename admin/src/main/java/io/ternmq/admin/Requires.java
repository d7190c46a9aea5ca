package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The role that an operation needs, if it is not the default role. The default is operator for a change, and reader
 * otherwise. If {@link Role#APPLICATION} is enough, the operation checks the caller's grants on the topic or group
 * concerned. Otherwise grants allow the operation only if the server's {@code GrantRules} have a rule for it.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Requires {
    Role value();
}

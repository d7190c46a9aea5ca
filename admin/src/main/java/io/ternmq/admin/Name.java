package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a parameter, a result or a record component that holds names of topics or groups. In a list it applies to the
 * items, in a map to the keys. Implementations use the {@linkplain NameEscaping stored form}, and {@link EscapingAdmin}
 * converts.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PARAMETER, ElementType.METHOD, ElementType.RECORD_COMPONENT})
public @interface Name {}

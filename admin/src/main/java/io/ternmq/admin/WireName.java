package io.ternmq.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the name by which other processes know a type, a record component, an enum constant or an admin method. It
 * is needed once the Java name differs from the released one. {@code WireNameRules} pins all these names.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT, ElementType.FIELD, ElementType.METHOD})
public @interface WireName {
    String value();
}

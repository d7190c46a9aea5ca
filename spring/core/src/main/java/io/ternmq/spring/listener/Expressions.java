package io.ternmq.spring.listener;

import io.ternmq.admin.text.DurationText;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanExpressionException;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.StringUtils;

/** Resolves the attributes of one method's annotation: first placeholders, then SpEL. */
final class Expressions {

    private final ConfigurableBeanFactory beans;
    private final Method method;

    Expressions(ConfigurableBeanFactory beans, Method method) {
        this.beans = beans;
        this.method = method;
    }

    /** Returns the resolved value; empty if the attribute is unset. */
    String text(String attribute) {
        Object value = value(attribute);
        return value == null ? "" : value.toString().strip();
    }

    String text(String attribute, String defaultValue) {
        String text = text(attribute);
        return text.isEmpty() ? defaultValue : text;
    }

    <T> Optional<T> bean(String attribute, String value, Class<T> type) {
        String name = text(value);
        if (name.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(beans.getBean(name, type));
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            throw invalid(attribute, name, "the name of a bean of type " + type.getSimpleName(), e);
        }
    }

    /** Returns all values, flattening comma-separated strings and the collections that expressions yield. */
    List<String> texts(String... attributes) {
        List<String> all = new ArrayList<>();
        for (String attribute : attributes) {
            Object value = value(attribute);
            if (value instanceof Collection<?> several) {
                several.forEach(each -> all.add(String.valueOf(each)));
            } else if (value instanceof Object[] several) {
                Arrays.stream(several).map(String::valueOf).forEach(all::add);
            } else if (value != null) {
                all.addAll(List.of(StringUtils.tokenizeToStringArray(value.toString(), ",")));
            }
        }
        return all;
    }

    Optional<Integer> number(String name, String attribute) {
        return read(name, attribute, "a whole number", Integer::valueOf);
    }

    Optional<Double> factor(String name, String attribute) {
        return read(name, attribute, "a number", Double::valueOf);
    }

    /** Reads TernMQ's notation or Spring's. These are leases and retry delays, so M means minutes, as in Spring. */
    Optional<Duration> duration(String name, String attribute) {
        return read(
                name,
                attribute,
                "a duration, such as 10s or 5m",
                text -> DurationText.parse(text, Duration.ZERO).orElseGet(() -> inSpringNotation(text)));
    }

    private static Duration inSpringNotation(String text) {
        if (DurationText.lacksUnit(text)) {
            throw new IllegalArgumentException("the unit is missing");
        }
        return DurationFormatterUtils.detectAndParse(text);
    }

    Optional<Boolean> flag(String name, String attribute) {
        return read(name, attribute, "true or false", text -> switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(text);
        });
    }

    <T> Optional<T> read(String name, String attribute, String expected, Function<String, T> reader) {
        String text = text(attribute);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(reader.apply(text));
        } catch (IllegalArgumentException e) {
            throw invalid(name, text, expected, e);
        }
    }

    private InvalidListenerException invalid(String name, String text, String expected, RuntimeException cause) {
        return new InvalidListenerException(
                method, new IllegalArgumentException(name + ": '" + text + "' (expected: " + expected + ")", cause));
    }

    private @Nullable Object value(String attribute) {
        try {
            String resolved = beans.resolveEmbeddedValue(attribute);
            BeanExpressionResolver resolver = beans.getBeanExpressionResolver();
            return resolver == null ? resolved : resolver.evaluate(resolved, new BeanExpressionContext(beans, null));
        } catch (IllegalArgumentException e) { // an unresolved placeholder, named in the exception
            throw new InvalidListenerException(method, e);
        } catch (BeanExpressionException e) {
            throw new InvalidListenerException(
                    method,
                    new IllegalArgumentException(
                            "'" + attribute + "': " + e.getMostSpecificCause().getMessage(), e));
        }
    }
}

package io.ternmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Marks a method as a message listener. Returning acknowledges the message; an exception causes a retry according to
 * {@link #retry}.
 * <pre>{@code
 * @TernListener(topics = "orders", group = "billing", tags = "paid")
 * void charge(Order order, @Header(TernHeaders.KEY) String key) { … }
 * }</pre>
 *
 * <p>Supported parameters:
 * <ul>
 * <li>the body, optionally with {@code @Payload}: bytes, a string, or an object read by a
 * {@link io.ternmq.BodyConverter}. It is validated if annotated with {@code @Valid} or {@code @Validated};
 * <li>a {@code @Header}: one of {@link TernHeaders} or a message property; or all of them with {@code @Headers};
 * <li>the {@link io.ternmq.ReceivedMessage}, or a {@link org.springframework.messaging.Message};
 * <li>an {@link Acknowledgement}, for manual acknowledgement;
 * <li>with {@link #batch}: a list of bodies, of {@link io.ternmq.ReceivedMessage} or of
 * {@link org.springframework.messaging.Message}.
 * </ul>
 *
 * <p>A body may be wrapped in {@code Optional} and {@code Message}. Without a type ({@code Object}, {@code ?}) it is
 * {@code byte[]}. A tombstone, which is a message with a null body, arrives as {@code null} or an empty {@code Optional}.
 *
 * <p>A returned {@code Future}, {@code CompletionStage}, {@code Mono} or {@code Flux}, and a Kotlin suspend function,
 * are awaited before the message is acknowledged. A returned value is the response to {@link TernTemplate#request}.
 * Work that cannot be awaited, such as a {@code Runnable} or {@code @Async void}, fails at startup.
 *
 * <p>Placeholders and SpEL expressions are resolved in all string attributes.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective(ListenerReflection.class)
public @interface TernListener {

    /**
     * The id by which {@link io.ternmq.spring.listener.TernListenerRegistry} starts, stops and pauses the listener.
     *
     * @return the id; by default {@code beanName.methodName}
     */
    String id() default "";

    /**
     * Alias for {@link #topics}.
     *
     * @return the topics
     */
    @AliasFor("topics")
    String[] value() default {};

    /**
     * The topics to consume.
     *
     * @return the topics; a string may contain several, separated by commas
     */
    @AliasFor("value")
    String[] topics() default {};

    /**
     * The consumer group. Listeners on different topics may share a group. Two listeners that each need all messages
     * of a topic need separate groups.
     *
     * @return the group; by default the property {@code ternmq.consumer.group}, or else the application's name
     */
    String group() default "";

    /**
     * The connection to consume from.
     *
     * @return a name under {@code ternmq.connections}, or the name or qualifier of a {@link io.ternmq.TernMQ} bean; by
     *     default the primary one
     */
    String connection() default "";

    /**
     * Consumes only messages with one of these tags.
     *
     * @return a tag expression such as {@code paid || refunded}
     */
    String tags() default "";

    /**
     * Consumes only messages whose properties meet a condition.
     *
     * @return an SQL expression such as {@code price > 5.0 AND region = 'eu'}
     */
    String sql() default "";

    /**
     * Handles several messages of a topic in one call.
     *
     * @return the maximum batch size, 1 to 1,000; by default messages are passed individually
     */
    String batch() default "";

    /**
     * Makes a {@link #batch} wait until it has this many messages; see {@link io.ternmq.BatchSize#atLeast}. Requires
     * {@link #batchWait}, and cannot be combined with {@link #ordered}.
     *
     * @return 1 to the batch size; by default the batch size if {@link #batchWait} is set, and otherwise 1
     */
    String batchMin() default "";

    /**
     * How long a received message waits for its batch to fill.
     *
     * @return a duration from 1 ms to 1 h, such as {@code 2s}; by default a batch does not wait
     */
    String batchWait() default "";

    /**
     * The number of concurrent calls per topic.
     *
     * @return 1 to 100,000; by default the property {@code ternmq.consumer.concurrency}
     */
    String concurrency() default "";

    /**
     * Also keeps the order of messages without an ordering group, and so of each key; see
     * {@link io.ternmq.ConsumerBuilder#ordered}. The order of each ordering group is kept without it.
     *
     * @return true to preserve the order
     */
    boolean ordered() default false;

    /**
     * Ignores ordering groups; see {@link io.ternmq.ConsumerBuilder#unordered}. It cannot be combined with
     * {@link #ordered}.
     *
     * @return true to handle all messages in parallel
     */
    boolean unordered() default false;

    /**
     * Delivers every message to every process instead of load-balancing. Failed messages are logged and not retried.
     *
     * @return true to broadcast
     */
    boolean broadcast() default false;

    /**
     * The canary lane to join.
     *
     * @return the lane; by default the property {@code ternmq.consumer.lane}
     */
    String lane() default "";

    /**
     * The header whose values share the group's consumers in turn; see {@link io.ternmq.GroupSettings#fairBy(String)}.
     * The listener stores it in the group when it starts, so it applies to all the group's consumers. A change needs the
     * right to manage the group.
     *
     * @return a header name; empty to leave the group as it is
     */
    String fairBy() default "";

    /**
     * The most messages of one fair key that the whole group handles at once. Requires {@link #fairBy}.
     *
     * @return 1 to 1,000,000, or 0 for no limit; empty to keep the group's limit
     */
    String concurrencyPerKey() default "";

    /**
     * The most messages of one fair key that the whole group receives per second. Requires {@link #fairBy}.
     *
     * @return 0.001 to 1,000,000, or 0 for no limit; empty to keep the group's limit
     */
    String ratePerKey() default "";

    /**
     * The start position of a new group.
     *
     * @return {@code earliest} or {@code latest}; for the default see {@link io.ternmq.ConsumerBuilder#startAt}
     */
    String startAt() default "";

    /**
     * Limits how long one call may take; see {@link io.ternmq.ConsumerBuilder#handlerTimeout}.
     *
     * @return a duration such as {@code 5m}; unlimited by default
     */
    String timeout() default "";

    /**
     * The lease duration: how long messages stay invisible to other consumers if this process crashes. The lease is
     * renewed while the method runs.
     *
     * @return a duration from 10 s to 3 h, such as {@code 5m}; 60 s by default
     */
    String invisible() default "";

    /**
     * How long a method may take to use its {@link Acknowledgement} after returning.
     *
     * @return a duration such as {@code 1h}; 5 minutes by default
     */
    String acknowledgeWithin() default "";

    /**
     * Whether the listener starts with the application.
     *
     * @return {@code true} or {@code false}; by default the property {@code ternmq.consumer.auto-startup}
     */
    String autoStartup() default "";

    /**
     * The executor that runs the method.
     *
     * @return the name of an {@link java.util.concurrent.Executor} bean; by default virtual threads if Spring Boot
     *     enables them, otherwise platform threads
     */
    String executor() default "";

    /**
     * The retry policy for failed messages.
     *
     * @return the policy; by default the properties {@code ternmq.consumer.retry.*}
     */
    TernRetry retry() default @TernRetry;
}

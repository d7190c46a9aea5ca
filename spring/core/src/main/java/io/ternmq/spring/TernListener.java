package io.ternmq.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Has a method handle messages. Returning acknowledges them; an exception has them tried again, as {@link #retry} says.
 *
 * <pre>{@code
 * @TernListener(topics = "orders", group = "billing", tags = "paid")
 * void charge(Order order, @Header(TernHeaders.KEY) String key) { … }
 * }</pre>
 *
 * <p>Parameters may be:
 *
 * <ul>
 *   <li>the body: bytes, a string, or an object that a {@link io.ternmq.BodyConverter} makes of it, also by {@code @Payload}, and validated where it has
 *       {@code @Valid} or {@code @Validated};
 *   <li>a {@code @Header}: one of {@link TernHeaders}, or a property of the message; all of them by {@code @Headers};
 *   <li>the {@link io.ternmq.ReceivedMessage}, or a {@link org.springframework.messaging.Message};
 *   <li>an {@link Acknowledgement}, which has the method decide itself when the message is done;
 *   <li>with {@link #batch}: a list of bodies, of {@link io.ternmq.ReceivedMessage} or of {@link org.springframework.messaging.Message}.
 * </ul>
 *
 * <p>A body may be wrapped in {@code Optional} and {@code Message}. Without a type ({@code Object}, {@code ?}) it is {@code byte[]}.
 *
 * <p>A returned {@code Future}, {@code CompletionStage}, {@code Mono} or {@code Flux}, and a Kotlin suspend function, are awaited before the message is
 * acknowledged. A returned value is the response to {@link TernTemplate#request}. Work that cannot be awaited, such as a {@code Runnable} or {@code @Async void},
 * fails at startup.
 *
 * <p>Placeholders and SpEL expressions are resolved in all attributes that are strings.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective(ListenerReflection.class)
public @interface TernListener {

    /**
     * Names the listener, to start, stop and pause it by {@link io.ternmq.spring.listener.TernListenerRegistry}.
     *
     * @return by default the bean's name, a dot and the method's name
     */
    String id() default "";

    /**
     * What is consumed, as {@link #topics}.
     *
     * @return topics
     */
    @AliasFor("topics")
    String[] value() default {};

    /**
     * What is consumed.
     *
     * @return topics; one text may name several, with commas between them
     */
    @AliasFor("value")
    String[] topics() default {};

    /**
     * The consumer group. Listeners on different topics may share one; two listeners that each need all messages of a topic need two groups.
     *
     * @return by default that of the property {@code ternmq.consumer.group}, or else the application's name
     */
    String group() default "";

    /**
     * Which queue.
     *
     * @return a name under {@code ternmq.connections}, or the name or qualifier of a bean of type {@link io.ternmq.TernMQ}; by default the primary one
     */
    String connection() default "";

    /**
     * Consumes only messages with one of these tags.
     *
     * @return such as {@code paid || refunded}
     */
    String tags() default "";

    /**
     * Consumes only messages whose properties meet a condition.
     *
     * @return such as {@code price > 5 AND region = 'eu'}
     */
    String sql() default "";

    /**
     * Handles several messages of a topic with one call.
     *
     * @return how many at most, 1 to 32; by default the method gets one by one
     */
    String batch() default "";

    /**
     * How many calls run at the same time, for each topic.
     *
     * @return 1 to 1,024; by default that of the property {@code ternmq.consumer.concurrency}
     */
    String concurrency() default "";

    /**
     * Handles messages of one ordering group one after the other.
     *
     * @return true to keep the order
     */
    boolean ordered() default false;

    /**
     * Gets every message in every process, instead of sharing them out.
     *
     * @return true for all messages
     */
    boolean broadcast() default false;

    /**
     * Joins a lane.
     *
     * @return by default that of the property {@code ternmq.consumer.lane}
     */
    String lane() default "";

    /**
     * Where a new group begins.
     *
     * @return {@code earliest} or {@code latest}; by default as {@link io.ternmq.ConsumerBuilder#startAt} says
     */
    String startAt() default "";

    /**
     * How long messages stay out of others' sight when this process is lost. While the method runs that is renewed.
     *
     * @return such as {@code 5m}, 10 s to 3 h; 60 s by default
     */
    String invisible() default "";

    /**
     * How long a method with an {@link Acknowledgement} may take to give it after it has returned.
     *
     * @return such as {@code 1h}; 5 minutes by default
     */
    String acknowledgeWithin() default "";

    /**
     * Whether it begins with the application.
     *
     * @return {@code true} or {@code false}; by default that of the property {@code ternmq.consumer.auto-startup}
     */
    String autoStartup() default "";

    /**
     * Runs the method on threads of the application's.
     *
     * @return the name of a bean of type {@link java.util.concurrent.Executor}; by default virtual threads where Spring Boot uses them, else threads of the queue
     */
    String executor() default "";

    /**
     * What happens to messages whose handling failed.
     *
     * @return by default what the properties {@code ternmq.consumer.retry.*} say
     */
    TernRetry retry() default @TernRetry;
}

package io.ternmq.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test method a separate in-memory queue. Declare a parameter of type {@link io.ternmq.TernMQ}, and one of
 * type {@link TestClock} to advance its clock. The queue is closed after the test.
 *
 * <p>{@code @BeforeEach} and {@code @AfterEach} methods and, since JUnit 5.12, the constructor can declare the same
 * parameters and get the same queue. They are rejected where all tests would share the queue, as in
 * {@code @BeforeAll}.
 *
 * <p>The clock starts at 2026-01-01T00:00:00Z. Messages can be prepared, committed and rolled back, but no checker can
 * be set, so an unresolved transaction stays pending.
 * <pre>{@code
 * @WithTernMQ
 * class ReminderTest {
 *     @Test
 *     void remindsAfterADay(TernMQ mq, TestClock clock) {
 *         mq.send(Message.to("reminders").body("pay").delay(Duration.ofDays(1)));
 *         clock.advance(Duration.ofDays(1));
 *         …
 *     }
 * }
 * }</pre>
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(TernMQExtension.class)
public @interface WithTernMQ {}

package io.ternmq.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

/**
 * Replaces an application's queues with in-memory ones during a test, regardless of {@code ternmq.address}. It adds
 * two beans:
 * <ul>
 * <li>{@link io.ternmq.junit.TestClock}, to trigger delays, retries and schedules;
 * <li>{@link HandledMessages}, to wait for listeners.
 * </ul>
 * <pre>{@code
 * @SpringBootTest
 * @TernTest
 * class RemindersTest {
 *     @Autowired TernTemplate template;
 *     @Autowired TestClock clock;
 *     @Autowired HandledMessages handled;
 *
 *     @Test
 *     void remindsAfterADay() {
 *         template.sendDelayed("reminders", "pay", Duration.ofDays(1));
 *         clock.advance(Duration.ofDays(1));
 *         assertThat(handled.await("reminding").text()).isEqualTo("pay");
 *     }
 * }
 * }</pre>
 *
 * <p>After each test, its messages, delayed messages, jobs, retries, dead letters, prepared messages and schedules are
 * discarded. With a database or an outbox,
 * {@code joining} and {@code once} work within Spring transactions, and features that the database engine lacks are
 * rejected. Test slices such as {@code @DataJpaTest} get the queue and the template too.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@Import(TernTestConfiguration.class)
@ImportAutoConfiguration
@ExtendWith(TestIsolation.class)
@TestPropertySource(properties = "ternmq.console.enabled=false") // it cannot show an emulated database
public @interface TernTest {}

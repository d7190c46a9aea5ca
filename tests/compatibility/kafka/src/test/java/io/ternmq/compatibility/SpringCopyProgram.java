package io.ternmq.compatibility;

import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Copies the topic {@code transfers} in the transactions of Spring's {@code KafkaTransactionManager}. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
final class SpringCopyProgram {
    private final KafkaTemplate<String, String> template;
    private final String hangAt;

    SpringCopyProgram(KafkaTemplate<String, String> template, @Value("${hang-at}") String hangAt) {
        this.template = template;
        this.hangAt = hangAt;
    }

    /** Takes the address, and the key of a record in whose transaction it hangs. */
    public static void main(String[] arguments) {
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");
        new SpringApplicationBuilder(SpringCopyProgram.class)
                .properties(
                        "spring.kafka.bootstrap-servers=" + arguments[0],
                        "spring.kafka.producer.transaction-id-prefix=spring-",
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.kafka.consumer.isolation-level=read_committed",
                        "spring.kafka.consumer.properties.group.instance.id=spring",
                        "spring.main.banner-mode=off",
                        "hang-at=" + arguments[1])
                .run();
    }

    @KafkaListener(topics = "transfers", groupId = "spring", batch = "true")
    void copy(List<ConsumerRecord<String, String>> transfers) {
        for (ConsumerRecord<String, String> transfer : transfers) {
            var _ = template.send("spring", transfer.key(), transfer.value());
            if (transfer.key().equals(hangAt)) {
                new Semaphore(0).acquireUninterruptibly();
            }
        }
    }
}

package io.ternmq.examples.library;

import io.ternmq.spring.TernListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Lends a book and consumes the resulting event, as another application would. */
@SpringBootApplication
public class Library {

    private static final Logger LOG = LoggerFactory.getLogger(Library.class);

    public static void main(String[] arguments) {
        SpringApplication.run(Library.class, arguments);
    }

    @Bean
    ApplicationRunner firstLoan(Lending lending) {
        return arguments -> lending.lend("Ada", "Notes on the Analytical Engine");
    }

    @TernListener(topics = "loans", group = "reminders")
    void remember(BookLent loan) {
        LOG.info("{} has to bring back '{}'", loan.reader(), loan.title());
    }
}

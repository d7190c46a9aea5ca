package io.ternmq.examples.library;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Lends books, without depending on TernMQ. */
@Service
public class Lending {

    private final ApplicationEventPublisher events;

    Lending(ApplicationEventPublisher events) {
        this.events = events;
    }

    @Transactional
    public void lend(String reader, String title) {
        events.publishEvent(new BookLent(reader, title));
    }
}

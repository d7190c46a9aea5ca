package io.ternmq.spring.listener;

import io.ternmq.ReceivedMessage;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.springframework.util.ClassUtils;

/**
 * Routes each dead letter of one group to the handler in the class that listens to the message's original topic.
 * Thread-safe.
 */
final class DeadLetterRouter {

    private final String group;
    private final Predicate<String> hasListener;
    private final List<Route> routes = new CopyOnWriteArrayList<>();

    /** @param topics the original topics to handle; empty if the handler takes all dead letters of the group */
    private record Route(Method method, Set<String> topics, ListenerCalls calls) {

        boolean overlaps(Set<String> others) {
            return topics.isEmpty() || others.isEmpty() || !Collections.disjoint(topics, others);
        }
    }

    /** @param hasListener whether a listener of the group consumes a topic */
    DeadLetterRouter(String group, Predicate<String> hasListener) {
        this.group = group;
        this.hasListener = hasListener;
    }

    /** @throws InvalidListenerException if another method already handles some of these dead letters */
    void add(Method method, Set<String> topics, ListenerCalls calls) {
        for (Route route : routes) {
            if (route.overlaps(topics) && !route.method().equals(method)) {
                throw new InvalidListenerException(method + ": the dead letters of '" + group + "' already go to "
                        + ClassUtils.getQualifiedMethodName(route.method())
                        + " (expected: one handler for each group and topic)");
            }
        }
        routes.add(new Route(method, topics, calls));
    }

    /**
     * Passes a dead letter to the handler for its original topic. If a listener consumes that topic but has no
     * handler, the dead letter is skipped. If no listener consumes the topic any more, the dead letter goes to the
     * group's handler, provided that the group has exactly one.
     */
    void handle(ReceivedMessage deadLetter) throws Exception {
        for (Route route : routes) {
            if (route.overlaps(Set.of(deadLetter.topic()))) {
                route.calls().handle(deadLetter);
                return;
            }
        }
        if (routes.size() == 1 && !hasListener.test(deadLetter.topic())) {
            routes.get(0).calls().handle(deadLetter);
        }
    }
}

package io.ternmq.spring.listener;

import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/** Finds {@link TernListener} methods in beans and registers them. */
public final class TernListenerProcessor implements BeanPostProcessor, BeanFactoryAware, SmartInitializingSingleton {

    private @Nullable ConfigurableBeanFactory beans;
    private @Nullable ListenerMethods methods;

    /** Listener beans that were created before all singletons were instantiated. */
    private final List<Found> found = new ArrayList<>();

    private final Map<List<String>, DeadLetterRouter> deadLettersByConnectionAndGroup = new HashMap<>();

    private record Found(
            Object bean,
            String beanName,
            Map<Method, TernListener> listeners,
            Map<Method, TernDeadLetterHandler> deadLetterHandlers) {}

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        beans = (ConfigurableBeanFactory) beanFactory;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (mayListen(type)) {
            Map<Method, TernListener> listeners =
                    MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<TernListener>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, TernListener.class));
            Map<Method, TernDeadLetterHandler> deadLetterHandlers =
                    MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<TernDeadLetterHandler>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, TernDeadLetterHandler.class));
            if (!listeners.isEmpty() || !deadLetterHandlers.isEmpty()) {
                add(new Found(bean, beanName, listeners, deadLetterHandlers));
            }
        }
        return bean;
    }

    /** Skips Spring's own beans, because scanning their methods would slow startup noticeably. */
    private static boolean mayListen(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && AnnotationUtils.isCandidateClass(type, List.of(TernListener.class, TernDeadLetterHandler.class));
    }

    private synchronized void add(Found one) {
        if (methods == null) {
            found.add(one);
        } else {
            register(one, methods);
        }
    }

    @Override
    public synchronized void afterSingletonsInstantiated() {
        methods = new ListenerMethods(factory());
        for (Found each : found) {
            register(each, methods);
        }
        found.clear();
    }

    private ConfigurableBeanFactory factory() {
        if (beans == null) {
            throw new IllegalStateException("no bean factory (expected: a bean of an application context)");
        }
        return beans;
    }

    private void register(Found one, ListenerMethods makes) {
        TernListenerRegistry registry = factory().getBean(TernListenerRegistry.class);
        List<ListenerTerms> registered = new ArrayList<>();
        one.listeners().forEach((method, annotation) -> {
            AnnotatedListener listener = naming(
                    method,
                    () -> new AnnotatedListener(
                            annotation,
                            method,
                            isBatch -> makes.of(one.bean(), one.beanName(), method, isBatch),
                            one.beanName() + '.' + method.getName(),
                            new Expressions(factory(), method),
                            registry.defaults()));
            registry.register(listener.terms(), () -> start(registry, listener));
            registered.add(listener.terms());
        });
        one.deadLetterHandlers()
                .forEach((method, annotation) -> registerDeadLetters(one, makes, method, annotation, registered));
    }

    private static <T> T naming(Method method, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw new InvalidListenerException(ClassUtils.getQualifiedMethodName(method), e);
        }
    }

    private static Subscription start(TernListenerRegistry registry, AnnotatedListener listener) {
        var consumer = registry.queue(listener.terms().connection())
                .consumer(listener.terms().group());
        listener.applyTo(registry.defaults().applyTo(consumer));
        return consumer.start();
    }

    private void registerDeadLetters(
            Found one,
            ListenerMethods makes,
            Method method,
            TernDeadLetterHandler annotation,
            List<ListenerTerms> listeners) {
        List<String> named = new Expressions(factory(), method).texts(annotation.groups());
        Set<String> groups = new LinkedHashSet<>(
                named.isEmpty() ? listeners.stream().map(ListenerTerms::group).toList() : named);
        if (groups.isEmpty()) {
            throw new InvalidListenerException(
                    method
                            + ": no group whose dead letters it could handle (expected: a @TernListener in the same class, or groups)");
        }
        ListenerCalls calls = new ListenerCalls(
                naming(method, () -> makes.of(one.bean(), one.beanName(), method, false)),
                ListenerCalls.ACKNOWLEDGE_WITHIN,
                List.of());
        for (String group : groups) {
            List<ListenerTerms> own = listeners.stream()
                    .filter(each -> each.group().equals(group))
                    .toList();
            Set<String> topics = named.isEmpty()
                    ? own.stream().flatMap(each -> each.topics().stream()).collect(Collectors.toSet())
                    : Set.of();
            String connection = Stream.concat(own.stream(), listeners.stream())
                    .map(ListenerTerms::connection)
                    .findFirst()
                    .orElse("");
            String id = one.beanName() + '.' + method.getName() + (groups.size() == 1 ? "" : "." + group);
            routeDeadLetters(id, connection, group, router -> router.add(method, topics, calls));
        }
    }

    /** One consumer reads a group's dead letters; it takes the id of the first handler. */
    private void routeDeadLetters(String id, String connection, String group, Consumer<DeadLetterRouter> addRoute) {
        DeadLetterRouter known = deadLettersByConnectionAndGroup.get(List.of(connection, group));
        if (known != null) {
            addRoute.accept(known);
            return;
        }
        TernListenerRegistry registry = factory().getBean(TernListenerRegistry.class);
        DeadLetterRouter router = new DeadLetterRouter(group, topic -> registry.consumes(connection, group, topic));
        addRoute.accept(router);
        deadLettersByConnectionAndGroup.put(List.of(connection, group), router);
        ListenerTerms terms = new ListenerTerms(
                id,
                connection,
                group + "-dead-letters",
                Set.of(),
                "the dead letters of '" + group + "'",
                false,
                registry.defaults().autoStartup());
        registry.register(terms, () -> {
            TernMQ queue = registry.queue(connection);
            return registry.defaults()
                    .applyTo(queue.consumer(terms.group()))
                    .on(queue.admin().deadLetterTopic(group), router::handle)
                    .start();
        });
    }
}

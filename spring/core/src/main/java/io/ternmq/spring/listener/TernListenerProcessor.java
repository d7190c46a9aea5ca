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
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds {@link TernListener} methods in beans and registers them. */
public final class TernListenerProcessor implements BeanPostProcessor, BeanFactoryAware, SmartInitializingSingleton {

    private @Nullable ConfigurableBeanFactory beans;
    private @Nullable ListenerMethods methods;

    /** Listener beans that were created before all singletons were instantiated. */
    private final List<ListenerBean> found = new ArrayList<>();

    private final List<AnnotatedListener> annotated = new ArrayList<>();
    private final Map<List<String>, DeadLetterRouter> deadLettersByConnectionAndGroup = new HashMap<>();

    private record ListenerBean(
            Object bean,
            String beanName,
            Map<Method, TernListener> listeners,
            Map<Method, TernDeadLetterHandler> deadLetterHandlers) {}

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        beans = (ConfigurableBeanFactory) beanFactory;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(ListenerTransactions.OBSERVER);
        }
        return bean;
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
                add(new ListenerBean(bean, beanName, listeners, deadLetterHandlers));
            }
        }
        return bean;
    }

    /**
     * Returns whether a class has listeners or dead-letter handlers.
     *
     * @param type a bean's class
     * @return true if its beans must be created for their methods to run
     */
    public static boolean hasListeners(Class<?> type) {
        return mayListen(type)
                && !MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter)
                                method -> AnnotatedElementUtils.hasAnnotation(method, TernListener.class)
                                        || AnnotatedElementUtils.hasAnnotation(method, TernDeadLetterHandler.class))
                        .isEmpty();
    }

    /** Skips Spring's own beans, because scanning their methods would slow startup noticeably. */
    private static boolean mayListen(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && AnnotationUtils.isCandidateClass(type, List.of(TernListener.class, TernDeadLetterHandler.class));
    }

    private synchronized void add(ListenerBean listenerBean) {
        if (methods == null) {
            found.add(listenerBean);
        } else {
            register(listenerBean, methods);
        }
    }

    @Override
    public synchronized void afterSingletonsInstantiated() {
        methods = new ListenerMethods(factory());
        for (ListenerBean each : found) {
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

    private void register(ListenerBean listenerBean, ListenerMethods methodFactory) {
        TernListenerRegistry registry = factory().getBean(TernListenerRegistry.class);
        List<ListenerDefinition> registered = new ArrayList<>();
        listenerBean.listeners().forEach((method, annotation) -> {
            AnnotatedListener listener = withMethodName(
                    method,
                    () -> new AnnotatedListener(
                            annotation,
                            method,
                            isBatch -> methodFactory.of(listenerBean.bean(), listenerBean.beanName(), method, isBatch),
                            listenerBean.beanName() + '.' + method.getName(),
                            new Expressions(factory(), method),
                            registry.defaults()));
            annotated.forEach(listener::requireSameFairness);
            annotated.forEach(listener::requireNotCompeting);
            registry.register(listener.definition(), () -> start(registry, listener));

            annotated.add(listener);
            registered.add(listener.definition());
        });
        listenerBean
                .deadLetterHandlers()
                .forEach((method, annotation) ->
                        registerDeadLetters(listenerBean, methodFactory, method, annotation, registered));
    }

    private static <T> T withMethodName(Method method, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw new InvalidListenerException(ClassUtils.getQualifiedMethodName(method), e);
        }
    }

    private static Subscription start(TernListenerRegistry registry, AnnotatedListener listener) {
        listener.configureGroup(registry.queue(listener.definition().connection()));
        var consumer = registry.queue(listener.definition().connection())
                .consumer(listener.definition().group());
        listener.applyTo(registry.defaults().applyTo(consumer));
        return consumer.start();
    }

    private void registerDeadLetters(
            ListenerBean listenerBean,
            ListenerMethods methodFactory,
            Method method,
            TernDeadLetterHandler annotation,
            List<ListenerDefinition> listeners) {
        List<String> named = new Expressions(factory(), method).texts(annotation.groups());
        Set<String> groups = new LinkedHashSet<>(
                named.isEmpty()
                        ? listeners.stream().map(ListenerDefinition::group).toList()
                        : named);
        if (groups.isEmpty()) {
            throw new InvalidListenerException(
                    method
                            + ": no group whose dead letters it could handle (expected: a @TernListener in the same class, or groups)");
        }
        ListenerCalls calls = new ListenerCalls(
                withMethodName(
                        method, () -> methodFactory.of(listenerBean.bean(), listenerBean.beanName(), method, false)),
                PendingAcknowledgement.TIMEOUT,
                List.of());
        for (String group : groups) {
            List<ListenerDefinition> own = listeners.stream()
                    .filter(each -> each.group().equals(group))
                    .toList();
            Set<String> topics = named.isEmpty()
                    ? own.stream().flatMap(each -> each.topics().stream()).collect(Collectors.toSet())
                    : Set.of();
            String connection = Stream.concat(own.stream(), listeners.stream())
                    .map(ListenerDefinition::connection)
                    .findFirst()
                    .orElse("");
            String id = listenerBean.beanName() + '.' + method.getName() + (groups.size() == 1 ? "" : "." + group);
            routeDeadLetters(id, connection, group, router -> router.add(method, topics, calls));
        }
    }

    /**
     * Adds a dead-letter handler for a group. All handlers of a group share one consumer, whose listener id is that of
     * the first handler.
     */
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
        ListenerDefinition definition = new ListenerDefinition(
                id,
                connection,
                group + "-dead-letters",
                Set.of(),
                "the dead letters of '" + group + "'",
                false,
                registry.defaults().autoStartup());
        registry.register(definition, () -> {
            TernMQ queue = registry.queue(connection);
            return registry.defaults()
                    .applyTo(queue.consumer(definition.group()))
                    .on(queue.admin().deadLetterTopic(group), router::handle)
                    .start();
        });
    }
}

package io.ternmq.spring.listener;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionService;
import org.springframework.format.support.DefaultFormattingConversionService;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.annotation.support.HeaderMethodArgumentResolver;
import org.springframework.messaging.handler.annotation.support.HeadersMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolverComposite;
import org.springframework.util.ClassUtils;
import org.springframework.validation.Validator;

/** Creates {@link ListenerMethod}s with the application's converters and validator. */
final class ListenerMethods {

    /** The name of an optional converter bean that is tried first for bodies. */
    private static final String CONVERTER = "ternMessageConverter";

    private final ConfigurableBeanFactory beans;
    private final HandlerMethodArgumentResolverComposite headers = new HandlerMethodArgumentResolverComposite();
    private final BodyReaders bodies;

    ListenerMethods(ConfigurableBeanFactory beans) {
        ConversionService known = beans.getConversionService();
        ConversionService conversion = known != null ? known : new DefaultFormattingConversionService();
        this.beans = beans;
        this.bodies = new BodyReaders(
                beans.containsBean(CONVERTER) ? beans.getBean(CONVERTER, MessageConverter.class) : null,
                conversion,
                beans.getBeanProvider(Validator.class).getIfUnique());
        headers.addResolver(new HeaderMethodArgumentResolver(conversion, beans));
        headers.addResolver(new HeadersMethodArgumentResolver());
    }

    /** @throws IllegalArgumentException if the method's signature is not supported */
    ListenerMethod of(Object bean, String beanName, Method method, boolean isBatch) {
        RollbackRules.require(beans, AopProxyUtils.ultimateTargetClass(bean), method);
        ListenerTypes types = new ListenerTypes(beanType(bean, beanName, method), method);
        KotlinFunction kotlin = kotlinFunction(AopUtils.selectInvocableMethod(method, bean.getClass()));
        return new ListenerMethod(
                bean, method, kotlin, types, new ListenerArguments(method, kotlin, types, isBatch, headers, bodies));
    }

    private static @Nullable KotlinFunction kotlinFunction(Method method) {
        if (!KotlinDetector.isKotlinType(method.getDeclaringClass())) {
            return null;
        }
        if (KotlinDetector.isKotlinReflectPresent()) {
            return KotlinFunction.of(method);
        }
        if (method.getName().contains("-")) { // the compiler appends a hash if a signature has a value class
            throw new IllegalArgumentException(
                    "a value class without Kotlin's reflection; add kotlin-reflect to the class path");
        }
        return null;
    }

    /**
     * Returns the bean's type with its type arguments. If a generic class is instantiated without a subclass, the type
     * arguments are recorded only in the bean definition.
     */
    private ResolvableType beanType(Object bean, String beanName, Method method) {
        Class<?> declaring = method.getDeclaringClass();
        ResolvableType type = ResolvableType.forClass(ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean)));
        if (type.as(declaring).hasUnresolvableGenerics()
                && beans instanceof BeanDefinitionRegistry registry
                && registry.containsBeanDefinition(beanName)) {
            ResolvableType declared = beans.getMergedBeanDefinition(beanName).getResolvableType();
            return declaring.isAssignableFrom(declared.toClass()) ? declared : type;
        }
        return type;
    }
}

package io.ternmq.spring.listener;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Finds transactional listeners that commit when they throw a checked exception, which is Spring's default. Any
 * explicit rollback rule counts as a deliberate choice.
 */
final class RollbackRules {

    private RollbackRules() {}

    static void require(BeanFactory beans, Class<?> beanClass, Method method) {
        if (Stream.of(method.getExceptionTypes()).anyMatch(RollbackRules::isChecked)
                && beans.getBeanProvider(TransactionAttributeSource.class).stream()
                        .anyMatch(source -> writesWithoutRules(source, beanClass, method))) {
            throw new IllegalArgumentException(
                    "a checked exception, on which Spring commits the transaction, so that the retry"
                            + " would repeat committed work (expected: @Transactional(rollbackFor = Exception.class),"
                            + " or noRollbackFor to keep the commit)");
        }
    }

    private static boolean isChecked(Class<?> exception) {
        return !RuntimeException.class.isAssignableFrom(exception) && !Error.class.isAssignableFrom(exception);
    }

    private static boolean writesWithoutRules(TransactionAttributeSource source, Class<?> beanClass, Method method) {
        return source.getTransactionAttribute(method, beanClass) instanceof RuleBasedTransactionAttribute transaction
                && !transaction.isReadOnly()
                && transaction.getRollbackRules().isEmpty();
    }
}

package io.ternmq.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Recognises code that takes the connection of a MyBatis session. A session hands out the pool's own connection and
 * leaves no trace on the thread. So the classes on the stack are searched for that call, and so are the classes from
 * which they get a connection. Thread-safe.
 */
final class MyBatisCallers {

    private static final String SESSIONS = "org/apache/ibatis/session/";
    private static final String CONNECTION = "Ljava/sql/Connection;";
    private static final String HANDLE_ONCE = "io.ternmq.OnceTransaction";

    private static final ClassValue<Boolean> TAKES_CONNECTION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return takesConnection(type, type.getName().replace('.', '/'), new HashSet<>());
        }
    };

    private MyBatisCallers() {}

    /** Returns false within {@code handleOnce}, where a session cannot commit. */
    static boolean isOnStack() {
        List<Class<?>> callers = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> type.getClassLoader() != null && !isOfEngine(type.getName()))
                        .distinct()
                        .toList());
        return callers.stream().noneMatch(type -> type.getName().equals(HANDLE_ONCE))
                && callers.stream().anyMatch(TAKES_CONNECTION::get);
    }

    /** The engine itself takes the connection of a session that it is given. */
    private static boolean isOfEngine(String className) {
        return className.startsWith(MyBatisCallers.class.getPackageName() + '.');
    }

    /** @param name of the class to search, which the caller's class loader can find */
    private static boolean takesConnection(Class<?> caller, String name, Set<String> searched) {
        if (name.startsWith("java/") || name.startsWith("javax/") || !searched.add(name)) {
            return false;
        }
        try (InputStream file = caller.getResourceAsStream('/' + name + ".class")) {
            if (file == null) {
                return false;
            }
            for (PoolEntry entry : ClassFile.of().parse(file.readAllBytes()).constantPool()) {
                if (entry instanceof MemberRefEntry member
                        && member.type().stringValue().endsWith(CONNECTION)) {
                    String owner = member.owner().asInternalName();
                    if (owner.startsWith(SESSIONS) || takesConnection(caller, owner, searched)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.ternmq.testserver;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;

/** Calls the public methods of a server whose classes are in another class loader. */
record IsolatedServer(AutoCloseable server, BoundPorts ports) {
    /** The port of a disabled listener is 0. */
    record BoundPorts(int nameServer, int kafka, int mqtt, int grpc, int http) {}

    static IsolatedServer start(ClassLoader loader, Map<String, String> settings) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        // The server's threads inherit it, and its libraries look up their services there.
        thread.setContextClassLoader(loader);
        try {
            loader.loadClass("io.ternmq.protocol.BufferAccess")
                    .getMethod("open")
                    .invoke(null);
            Object config = config(loader, settings);
            Object server = loader.loadClass("io.ternmq.server.TernServer")
                    .getMethod("start", config.getClass())
                    .invoke(null, config);
            return new IsolatedServer(
                    (AutoCloseable) server,
                    new BoundPorts(
                            port(server, "nameServerPort"),
                            port(server, "kafkaPort"),
                            port(server, "mqttPorts"),
                            port(server, "grpcPort"),
                            port(server, "httpPorts")));
        } catch (InvocationTargetException e) {
            Throwable cause = e.getTargetException();
            String message = "the test server cannot start: " + cause.getMessage();
            throw cause.getClass().getName().equals("io.ternmq.server.settings.SettingException")
                    ? new IllegalArgumentException(message, cause)
                    : new IllegalStateException(message, cause);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the server bundled in ternmq-test-server is incomplete", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private static Object config(ClassLoader loader, Map<String, String> settings) throws ReflectiveOperationException {
        Class<?> type = loader.loadClass("io.ternmq.server.settings.SettingsReader");
        Object reader = type.getConstructor().newInstance();
        Method text = type.getMethod("text", String.class, String.class, String.class);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            text.invoke(reader, setting.getKey(), setting.getValue(), "the test's settings");
        }
        return type.getMethod("settings").invoke(reader);
    }

    private static int port(Object server, String getter) throws ReflectiveOperationException {
        Object value = server.getClass().getMethod(getter).invoke(server);
        if (value instanceof List<?> ports) {
            return ports.isEmpty() ? 0 : (int) ports.get(0);
        }
        return (int) value;
    }

    void close() {
        try {
            server.close();
        } catch (Exception e) {
            throw new IllegalStateException("the test server did not stop cleanly", e);
        }
    }
}

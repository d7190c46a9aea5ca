package io.ternmq.tests.console;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.fixtures.SearchPath;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Chromium without a window, steered by its DevTools protocol. Its pages may be used by several threads, each by one. */
final class Browser implements AutoCloseable {
    /** Names the program where it is not found by itself. */
    static final String SETTING = "TERN_CHROMIUM";

    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome", "chrome");
    private static final Duration START_MAX = Duration.ofMinutes(3);
    private static final int ANSWER_S_MAX = 180;

    static final ObjectMapper JSON = new ObjectMapper();

    private final Process process;
    private final WebSocket socket;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> asked = new ConcurrentHashMap<>();
    private final Map<String, Consumer<JsonNode>> listeners = new ConcurrentHashMap<>();

    private Browser(Process process, URI address) {
        this.process = process;
        this.socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address, new Reader())
                .join();
    }

    /** The browser of this machine; none where there is no browser. */
    static Optional<Path> program() {
        String named = System.getenv(SETTING);
        if (named != null) {
            return Optional.of(Path.of(named));
        }
        return NAMES.stream().flatMap(name -> SearchPath.find(name).stream()).findFirst();
    }

    /** @param profile an empty folder, which the browser fills */
    static Browser start(Path program, Path profile) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--headless",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "--no-first-run",
                "--hide-scrollbars",
                "--disable-gpu",
                "--disable-quic",
                "--disable-sync",
                "--disable-background-networking",
                "--disable-component-update",
                // Pages of its own that it would load behind the address bar of each window.
                "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup"));
        if (System.getProperty("user.name").equals("root")) {
            command.add("--no-sandbox"); // as root it does not start with one
        }
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        Path told = profile.resolve("DevToolsActivePort");
        List<String> lines = await().atMost(START_MAX)
                .until(() -> Files.exists(told) ? Files.readAllLines(told) : List.of(), found -> found.size() == 2);
        return new Browser(process, URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1)));
    }

    /** A page of its own, as of a browser that was never used. */
    Page open(int width, int height) {
        String context = ask("", "Target.createBrowserContext", Map.of())
                .get("browserContextId")
                .textValue();
        String target = ask("", "Target.createTarget", Map.of("url", "about:blank", "browserContextId", context))
                .get("targetId")
                .textValue();
        String session = ask("", "Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .get("sessionId")
                .textValue();
        return new Page(this, context, session, width, height);
    }

    /** Has somebody told what happens in a page. */
    void listen(String session, Consumer<JsonNode> listener) {
        listeners.put(session, listener);
    }

    /** @param session of a page; empty for the browser itself */
    JsonNode ask(String session, String method, Map<String, ?> parameters) {
        int id = lastId.incrementAndGet();
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        asked.put(id, answer);
        synchronized (socket) {
            socket.sendText(message.toString(), true).join();
        }
        JsonNode answered = answer.orTimeout(ANSWER_S_MAX, TimeUnit.SECONDS).join();
        if (answered.has("error")) {
            throw new IllegalStateException(method + ": " + answered.get("error"));
        }
        return answered.get("result");
    }

    @Override
    public void close() {
        socket.abort();
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        process.onExit().join();
        // They outlive the browser, and would write to the profile while the test deletes it.
        children.forEach(ProcessHandle::destroyForcibly);
        await().atMost(START_MAX).until(() -> children.stream().noneMatch(Browser::isRunning));
    }

    /** A process that has ended stays alive until it is reaped, but has no command. */
    private static boolean isRunning(ProcessHandle child) {
        return child.isAlive() && child.info().command().isPresent();
    }

    /** Puts messages together and gives them to who waits. */
    private final class Reader implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            text.append(part);
            if (isLast) {
                take(text.toString());
                text.setLength(0);
            }
            from.request(1);
            return CompletableFuture.completedStage(null);
        }

        private void take(String json) {
            try {
                JsonNode message = JSON.readTree(json);
                CompletableFuture<JsonNode> waiting =
                        asked.remove(message.path("id").asInt());
                Consumer<JsonNode> listener =
                        listeners.get(message.path("sessionId").asText());
                if (waiting != null) {
                    waiting.complete(message);
                } else if (listener != null) {
                    listener.accept(message);
                }
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
    }
}

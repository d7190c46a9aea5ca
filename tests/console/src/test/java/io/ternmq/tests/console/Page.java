package io.ternmq.tests.console;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A page in the browser, used as a person would: by what can be read on it, with mouse and keyboard. One thread. */
final class Page {
    private static final Duration SEEN_MAX = Duration.ofMinutes(2);
    private static final Duration LOOK_EVERY = Duration.ofMillis(20);

    /** Finds what can be pressed or filled in by the text that people see, or hear, of it. */
    private static final String FIND = """
            (wanted, kinds) => {
              const text = (element) => (element.getAttribute('aria-label') || element.innerText || '').trim();
              const isSeen = (element) => element.getClientRects().length > 0;
              const dialog = document.querySelector('dialog[open]');
              const all = [...(dialog || document).querySelectorAll(kinds)].filter(isSeen);
              return all.find((element) => text(element) === wanted) || all.find((element) => text(element).startsWith(wanted));
            }""";

    /**
     * Returns where to click an element. It can move before the click arrives, when a response fills the page above it.
     * Such a click reaches nothing else, and is noted as missed.
     */
    private static final String AIM = """
            (element) => {
              if (!element || element.disabled) return null;
              element.scrollIntoView({ block: 'center' });
              const box = element.getClientRects()[0];
              const at = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
              const top = document.elementFromPoint(at.x, at.y);
              if (!element.contains(top) && !(top && top.contains(element))) return null;
              const aim = (window.aimedClick = { hasMissed: false, guard: new AbortController() });
              const check = (event) => {
                const isOnTarget = element.contains(event.target) || event.target === top;
                const hasActed = event.type === 'click' && !element.isConnected;
                aim.hasMissed ||= !isOnTarget && !hasActed;
                if (aim.hasMissed) {
                  event.preventDefault();
                  event.stopImmediatePropagation();
                } else if (event.type === 'click') {
                  aim.guard.abort();
                }
              };
              ['mousedown', 'click'].forEach((type) => addEventListener(type, check, { capture: true, signal: aim.guard.signal }));
              return at;
            }""";

    private static final String HAS_MISSED =
            "(window.aimedClick?.guard.abort(), window.aimedClick?.hasMissed === true)";

    private static final String BUTTONS = "button, a, summary, [role=option]";

    private final Browser browser;
    private final String context;
    private final String session;
    private final List<String> complaints = new CopyOnWriteArrayList<>();

    Page(Browser browser, String context, String session, int width, int height) {
        this.browser = browser;
        this.context = context;
        this.session = session;
        browser.listen(session, this::hear);
        ask("Page.enable", Map.of());
        ask("Runtime.enable", Map.of());
        ask("Log.enable", Map.of());
        size(width, height);
        as("en-GB", "light");
    }

    void size(int width, int height) {
        ask(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** As a reader of that language who likes these colours. */
    void as(String language, String colours) {
        ask(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colours))));
        String agent = eval("navigator.userAgent").textValue();
        ask("Emulation.setUserAgentOverride", Map.of("userAgent", agent, "acceptLanguage", language));
    }

    private void hear(JsonNode event) {
        String method = event.path("method").asText();
        JsonNode parameters = event.path("params");
        if (method.equals("Runtime.exceptionThrown")) {
            complaints.add(
                    parameters.at("/exceptionDetails/exception/description").asText());
        } else if (method.equals("Log.entryAdded")
                && parameters.at("/entry/level").asText().equals("error")) {
            complaints.add(parameters.at("/entry/text").asText() + " "
                    + parameters.at("/entry/url").asText());
        } else if (method.equals("Runtime.consoleAPICalled")
                && parameters.path("type").asText().matches("error|warning")) {
            complaints.add(parameters.path("args").toString());
        }
    }

    /** What the browser's console complains about: errors, refused requests, offences against the content security policy. */
    List<String> complaints() {
        return complaints;
    }

    /** Goes away before a server closes. Its complaints so far were meant to be: of requests that nobody answered, or without a token. */
    void leave() {
        go("about:blank");
        await().atMost(SEEN_MAX).until(() -> eval("location.href").asText().equals("about:blank"));
        complaints.clear();
    }

    private JsonNode ask(String method, Map<String, ?> parameters) {
        return browser.ask(session, method, parameters);
    }

    void trustAnyCertificate() {
        ask("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
    }

    void go(String address) {
        ask("Page.navigate", Map.of("url", address));
    }

    /** Runs JavaScript in the page and gives what it results in. */
    JsonNode eval(String script) {
        JsonNode answer =
                ask("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        if (answer.has("exceptionDetails")) {
            throw new IllegalStateException(answer.get("exceptionDetails").toString());
        }
        return answer.at("/result/value");
    }

    /** All that can be read. */
    String text() {
        return eval("document.body ? document.body.innerText : ''").asText();
    }

    /** Waits until that can be read. */
    void sees(String text) {
        await().atMost(SEEN_MAX).pollInterval(LOOK_EVERY).untilAsserted(() -> {
            if (!text().contains(text)) {
                throw new AssertionError("not to be read: " + text + "\n" + text());
            }
        });
    }

    /** Waits until that cannot be read any more. */
    void seesNoMore(String text) {
        await().atMost(SEEN_MAX).pollInterval(LOOK_EVERY).until(() -> !text().contains(text));
    }

    /** Presses what has that text, once it is there and can be pressed. */
    void click(String text) {
        clickOn("(" + FIND + ")(" + quoted(text) + ", " + quoted(BUTTONS) + ")", text);
    }

    /** The second click of a double click. */
    void clickAgain(String text) {
        clickOn("(" + FIND + ")(" + quoted(text) + ", " + quoted(BUTTONS) + ")", text, 2);
    }

    /** Waits until the pattern can be read, and returns the number in its group. */
    int number(String pattern) {
        Pattern compiled = Pattern.compile(pattern);
        Matcher found = await().alias(pattern)
                .atMost(SEEN_MAX)
                .pollInterval(LOOK_EVERY)
                .until(() -> compiled.matcher(text()), Matcher::find);
        return Integer.parseInt(found.group(1).replace(",", ""));
    }

    void signIn(String user, String password) {
        sees("Sign in to TernMQ");
        fill("User", user);
        fill("Password", password);
        click("Sign in");
    }

    /** Ticks the box that is called so. */
    void tick(String label) {
        clickOn("(" + FIND + ")(" + quoted(label) + ", 'input[type=checkbox], label.check')", label);
    }

    /** Presses the first link of the row that has that text. */
    void clickInRow(String text) {
        clickOn(
                "[...document.querySelectorAll('tbody tr')].filter((row) => row.innerText.includes(" + quoted(text)
                        + ")).map((row) => row.querySelector('a'))[0]",
                text);
    }

    /** Waits until nothing is being loaded for the first time. */
    void settles() {
        await().atMost(SEEN_MAX)
                .pollInterval(LOOK_EVERY)
                .until(() -> eval("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() =>"
                                + " done(!document.querySelector('.waiting') && !!document.querySelector('h1')))))")
                        .asBoolean());
    }

    private void clickOn(String find, String name) {
        clickOn(find, name, 1);
    }

    private void clickOn(String find, String name, int clickCount) {
        do {
            pressMouse(until("to press: " + name, "(" + AIM + ")(" + find + ")", JsonNode::isObject), clickCount);
        } while (until("the result of pressing: " + name, HAS_MISSED, JsonNode::isBoolean)
                .asBoolean());
    }

    /** Scripts also fail while the page navigates. */
    private JsonNode until(String purpose, String script, Predicate<JsonNode> isDone) {
        return await().alias(purpose)
                .atMost(SEEN_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(LOOK_EVERY)
                .ignoreExceptions()
                .until(() -> eval(script), isDone);
    }

    private void pressMouse(JsonNode place, int clickCount) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            ask(
                    "Input.dispatchMouseEvent",
                    Map.of(
                            "type",
                            type,
                            "x",
                            place.get("x").asDouble(),
                            "y",
                            place.get("y").asDouble(),
                            "button",
                            "left",
                            "clickCount",
                            clickCount));
        }
    }

    /** Writes into the field with that label, in the place of what is there. */
    void fill(String label, String text) {
        String find =
                "[...(document.querySelector('dialog[open]') || document).querySelectorAll('label')].filter((label) =>"
                        + " label.innerText.trim().startsWith(" + quoted(label)
                        + ")).map((label) => label.querySelector('input, textarea, select'))[0]";
        await().alias("to fill in: " + label)
                .atMost(SEEN_MAX)
                .pollInterval(LOOK_EVERY)
                .until(() -> eval("(() => { const field = " + find
                                + "; if (!field) return false; field.focus(); if (field.select) field.select(); return"
                                + " document.activeElement === field; })()")
                        .asBoolean());
        type(text);
    }

    /** Types into the field that has the focus. */
    void type(String text) {
        ask("Input.insertText", Map.of("text", text));
    }

    /** Chooses an option of the field with that label. */
    void choose(String label, String option) {
        await().alias("to choose: " + option)
                .atMost(SEEN_MAX)
                .pollInterval(LOOK_EVERY)
                .until(() -> eval("(() => { const select = [...(document.querySelector('dialog[open]') ||"
                                + " document).querySelectorAll('label')].filter((label) => label.innerText.startsWith("
                                + quoted(label) + ")).map((label) => label.querySelector('select'))[0];"
                                + " const option = select && [...select.options].find((one) => one.text === "
                                + quoted(option) + "); if (!option) return false; select.value = option.value;"
                                + " select.dispatchEvent(new Event('change', { bubbles: true })); return true; })()")
                        .asBoolean());
    }

    /** Presses a key, such as Tab or Enter. */
    void press(String key) {
        String text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
        int code = Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowDown", 40).getOrDefault(key, (int) key.charAt(0));
        ask(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", key, "text", text, "windowsVirtualKeyCode", code));
        ask("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** Keeps files that the page hands out in that folder. */
    void downloadTo(Path folder) {
        browser.ask(
                "",
                "Browser.setDownloadBehavior",
                Map.of("behavior", "allow", "browserContextId", context, "downloadPath", folder.toString()));
    }

    void close() {
        browser.ask("", "Target.disposeBrowserContext", Map.of("browserContextId", context));
    }

    void screenshot(Path file) throws IOException {
        String image = ask("Page.captureScreenshot", Map.of("format", "png"))
                .get("data")
                .textValue();
        Files.write(file, Base64.getDecoder().decode(image));
    }

    static String quoted(String text) {
        try {
            return Browser.JSON.writeValueAsString(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(text, e);
        }
    }
}

package io.ternmq.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.fixtures.FreePorts;
import io.ternmq.fixtures.OidcProviderProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderSignInTest {
    @Test
    void aPersonSignsInThroughTheProviderAndRetriesTheTeamsDeadLetters(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.program().isPresent(), "no Chromium on PATH or in " + Browser.SETTING);
        assumeTrue(OidcProviderProcess.isInstalled(), OidcProviderProcess.NEEDS);
        int providerPort = FreePorts.take(1);
        int port = FreePorts.take(1);
        try (var provider = new OidcProviderProcess(providerPort, "http://127.0.0.1:" + port + "/");
                Browser browser = Browser.start(Browser.program().orElseThrow(), folder.resolve("browser"));
                Console console = Console.start(
                        Console.Setup.SERVER,
                        folder.resolve("data"),
                        "http.port=" + port,
                        "oidc.issuer=" + provider.issuer(),
                        "oidc.audience=ternmq")) {
            try (Shop shop = new Shop(console)) {
                shop.sell(2);
                shop.failToMail();
            }
            Page page = browser.open(1280, 900);
            page.go(console.page(""));
            request(page, "PUT", "users/ada", "{role: 'admin', password: 'lovelace'}");
            request(page, "POST", "login", "{user: 'ada', password: 'lovelace'}");
            request(page, "PUT", "users/oidc-group:teams%2Fpost", """
                    {grants: [{kind: 'topic', pattern: 'mail', rights: ['receive']},
                              {kind: 'group', pattern: 'mailer', rights: ['receive', 'manage']}]}""");
            page.eval("location.hash = '#/account'; location.reload()");
            page.sees("Change password");
            page.click("Sign out");

            page.sees("Sign in to TernMQ");
            page.click("Sign in with single sign-on");
            page.sees("Continue");
            page.fill("Login", "post-pat");
            page.click("Continue");
            page.sees("oidc:post-pat");
            page.complaints().clear(); // the requests that found the first session ended
            assertThat(page.text()).doesNotContain("Change password");
            page.click("Overview");
            page.sees("mailer has 7 dead letters.");
            assertThat(page.text()).doesNotContain("orders", "payments");
            page.click("View dead letters");
            page.clickInRow("order-88105");
            page.sees("Edit and retry");
            page.click("Retry");
            page.click("Retry 1 message");
            page.sees("Retry all (6)");
            assertThat(page.complaints()).as("no request was denied").isEmpty();

            page.click("Sign out");
            page.sees("Sign in with single sign-on");
            page.close();
        }
    }

    private static void request(Page page, String method, String path, String body) {

        assertThat(page.eval(
                                "fetch('api/v1/%s', {method: '%s', body: JSON.stringify(%s)}).then((response) => response.ok)"
                                        .formatted(path, method, body))
                        .asBoolean())
                .as(path)
                .isTrue();
    }
}

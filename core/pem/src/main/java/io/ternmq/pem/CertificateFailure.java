package io.ternmq.pem;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Why a client's handshake failed over a certificate, in plainer words than "PKIX path validation failed". */
public record CertificateFailure(String cause, String remedy) {
    private static final Pattern OTHER_HOST = Pattern.compile("No (subject alternative|name matching) ");
    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

    /** Returns empty if the failure is not about a certificate. The innermost explanation is the most exact. */
    public static Optional<CertificateFailure> of(@Nullable Throwable failure) {
        return failure == null
                ? Optional.empty()
                : of(failure.getCause()).or(() -> Optional.ofNullable(explain(failure)));
    }

    private static @Nullable CertificateFailure explain(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof CertificateExpiredException) {
            return new CertificateFailure(
                    "the server's certificate expired on " + message.replace("NotAfter: ", ""),
                    "renew it; a TernMQ server reloads its files without a restart");
        }
        if (failure instanceof CertificateNotYetValidException) {
            return new CertificateFailure(
                    "the server's certificate is not valid before " + message.replace("NotBefore: ", ""),
                    "check the clocks of this machine and of the certificate's issuer");
        }
        if (failure instanceof CertPathBuilderException || failure instanceof CertPathValidatorException) {
            return new CertificateFailure(
                    "the server's certificate is not trusted: " + message,
                    "trust its CA (with tern: --trust FILE), and check that the server's file has the intermediate certificates");
        }
        if (failure instanceof SSLException && OTHER_HOST.matcher(message).find()) {
            return new CertificateFailure(
                    "the server's certificate is for another host: " + message,
                    "connect by a name that it lists, or issue it for this one");
        }
        Matcher alert = ALERT.matcher(message);
        if (failure instanceof SSLException && alert.find()) {
            return new CertificateFailure(
                    "the server rejected this client's certificate, or the lack of one (" + alert.group(1) + ")",
                    "present a valid certificate from a CA that the server trusts");
        }
        return null;
    }

    @Override
    public String toString() {
        return cause + "; " + remedy;
    }
}

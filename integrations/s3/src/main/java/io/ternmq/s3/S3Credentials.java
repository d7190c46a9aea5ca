package io.ternmq.s3;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/** @param token the session token; empty for permanent credentials */
record S3Credentials(String accessKey, String secretKey, String token) {
    private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";

    /** Is asked for each request, so that credentials can be rotated. */
    interface Source {
        S3Credentials get() throws IOException;
    }

    /**
     * Returns the one source that the address names, or else the environment's keys. Without those, only Amazon S3 gets
     * the credentials that AWS' SDK finds, because a request would show the token of the machine's role to its host.
     */
    static Source source(S3Address address, Map<String, String> environment, EpochClock clock) {
        Map<String, String> parameters = address.parameters();
        String endpoint = parameters.get(S3Address.AUTH_ENDPOINT);
        if (endpoint != null) {
            TemporaryCredentials.Request request = switch (parameters.getOrDefault(S3Address.AUTH, "")) {
                case "instance" -> new CredentialsIssuer(endpoint)::ofInstance;
                case "container" -> () -> new ContainerAgent(endpoint).request(environment);
                default -> () -> new CredentialsIssuer(endpoint).ofWebIdentity(environment);
            };
            return new TemporaryCredentials(request, clock);
        }
        String file = parameters.get(S3Address.CREDENTIALS);
        String profile = parameters.get(S3Address.PROFILE);
        if (file == null && profile == null) {
            return address.isAtAmazon()
                            && environment.getOrDefault(ACCESS_KEY, "").isEmpty()
                    ? new ConfiguredCredentials()
                    : () -> of(environment, "the environment, or in the file that ?credentials=FILE names");
        }
        Path path = Path.of(
                file != null
                        ? file
                        : environment.getOrDefault(
                                "AWS_SHARED_CREDENTIALS_FILE", System.getProperty("user.home") + "/.aws/credentials"));
        return () -> ProfileFile.read(path, profile, environment.get("AWS_PROFILE"));
    }

    static S3Credentials of(Map<String, String> variables, String where) throws IOException {
        if (variables.getOrDefault(ACCESS_KEY, "").isEmpty()
                || variables.getOrDefault(SECRET_KEY, "").isEmpty()) {
            throw new IOException(
                    "credentials: missing (expected: " + ACCESS_KEY + " and " + SECRET_KEY + " in " + where + ")");
        }
        for (String name : List.of(ACCESS_KEY, SECRET_KEY, TOKEN)) {
            requirePrintable(name, variables.getOrDefault(name, ""));
        }
        return new S3Credentials(
                variables.getOrDefault(ACCESS_KEY, ""),
                variables.getOrDefault(SECRET_KEY, ""),
                variables.getOrDefault(TOKEN, ""));
    }

    /** The HTTP client's own error would quote the value, and errors are logged and shown in the status. */
    static void requirePrintable(String name, String value) throws IOException {
        if (!value.matches("\\p{Print}*")) {
            throw new IOException("credentials: " + name + " (expected: printable ASCII, without a line break)");
        }
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "S3Credentials";
    }
}

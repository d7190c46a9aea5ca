package io.ternmq.s3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.ternmq.backup.SecretText;
import io.ternmq.s3.TemporaryCredentials.Issued;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Gets temporary credentials from the agent of ECS or of EKS Pod Identity. AWS' provider cannot do that here: it fails
 * on a token file that ends with a line break, and may prefer another URL than the one that the endpoint matches.
 */
final class ContainerAgent {
    private static final String RELATIVE_URI = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
    private static final String FULL_URI = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
    private static final String AUTHORIZATION = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
    private static final String AUTHORIZATION_FILE = AUTHORIZATION + "_FILE";
    private static final Pattern PATH = Pattern.compile("/[\\w./~?&=:+-]*");
    private static final int RESPONSE_BYTES_MAX = 64 * 1024;

    private final String origin;

    ContainerAgent(String endpoint) {
        this.origin = endpoint.replaceFirst("/$", "");
    }

    /** ECS names only a path. EKS names a URL, whose token is sent to no other host. */
    Issued request(Map<String, String> environment) throws IOException {
        String relative = environment.getOrDefault(RELATIVE_URI, "");
        String full = environment.getOrDefault(FULL_URI, "");
        HttpRequest.Builder request;
        if (full.equals(origin) || full.startsWith(origin + "/")) {
            request = containerRequest(FULL_URI, full.equals(origin) ? "/" : full.substring(origin.length()));
            String token = authorization(environment);
            if (!token.isEmpty()) {
                request.header("Authorization", token);
            }
        } else if (!relative.isEmpty()) {
            request = containerRequest(RELATIVE_URI, relative);
        } else if (full.isEmpty()) {
            throw new IOException("credentials: missing (expected: " + RELATIVE_URI + " or " + FULL_URI
                    + " in the environment; give the ECS task a role, or the pod's service account a Pod Identity)");
        } else {
            throw new IOException("credentials: auth-endpoint is " + origin
                    + " (expected: the scheme, host and port of " + FULL_URI + ")");
        }
        // Errors omit the path, because on ECS it is all that protects the credentials.
        String what = "credentials: GET " + origin;
        S3Http.Response response = new S3Http().send(what, request::build, RESPONSE_BYTES_MAX);
        if (!response.isSuccess()) {
            throw new IOException(what + " failed: " + response.describe());
        }
        return issued(jsonFields(response.text()));
    }

    private HttpRequest.Builder containerRequest(String variable, String path) throws IOException {
        if (!PATH.matcher(path).matches()) {
            throw new IOException(
                    "credentials: " + variable + " has an invalid path (expected: such as /v1/credentials)");
        }
        return HttpRequest.newBuilder(URI.create(origin + path));
    }

    /** Reads the file each time, because Kubernetes rotates the token. */
    private static String authorization(Map<String, String> environment) throws IOException {
        String file = environment.getOrDefault(AUTHORIZATION_FILE, "");
        String token = file.isEmpty()
                ? environment.getOrDefault(AUTHORIZATION, "")
                : SecretText.read(AUTHORIZATION_FILE, Path.of(file)).strip();
        S3Credentials.requirePrintable(file.isEmpty() ? AUTHORIZATION : AUTHORIZATION_FILE, token);
        return token;
    }

    private Issued issued(Map<String, String> fields) throws IOException {
        for (String name : List.of("AccessKeyId", "SecretAccessKey", "Token")) {
            if (fields.getOrDefault(name, "").isEmpty()) {
                throw malformed(name);
            }
            S3Credentials.requirePrintable(name, fields.getOrDefault(name, ""));
        }
        var credentials = new S3Credentials(
                fields.getOrDefault("AccessKeyId", ""),
                fields.getOrDefault("SecretAccessKey", ""),
                fields.getOrDefault("Token", ""));
        try {
            return new Issued(credentials, Instant.parse(fields.getOrDefault("Expiration", "")));
        } catch (DateTimeException invalid) {
            throw malformed("Expiration");
        }
    }

    /** Has no cause, because a parser's error may quote a secret. */
    private IOException malformed(String what) {
        return new IOException("credentials: the response of " + origin + " has no valid " + what);
    }

    private Map<String, String> jsonFields(String text) throws IOException {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = new JsonFactory().createParser(text)) {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.VALUE_STRING) {
                    fields.put(json.currentName(), json.getText());
                }
            }
        } catch (JsonProcessingException invalid) {
            throw malformed("JSON");
        }
        return fields;
    }
}

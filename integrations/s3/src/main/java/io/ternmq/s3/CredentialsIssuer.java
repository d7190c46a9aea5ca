package io.ternmq.s3;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.ternmq.backup.SecretText;
import io.ternmq.s3.TemporaryCredentials.Issued;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Gets temporary credentials from EC2's instance metadata service (IMDSv2), from the agent of ECS or of EKS Pod Identity,
 * or from AWS STS.
 */
final class CredentialsIssuer {
    private static final String ROLES = "/latest/meta-data/iam/security-credentials/";
    private static final String ROLE = "AWS_ROLE_ARN";
    private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private static final String RELATIVE_URI = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
    private static final String FULL_URI = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
    private static final String AUTHORIZATION = "AWS_CONTAINER_AUTHORIZATION_TOKEN";
    private static final String AUTHORIZATION_FILE = AUTHORIZATION + "_FILE";
    private static final Pattern PATH = Pattern.compile("/[\\w./~?&=:+-]*");
    private static final int RESPONSE_BYTES_MAX = 64 * 1024;

    private final String origin;

    CredentialsIssuer(String endpoint) {
        this.origin = endpoint.replaceFirst("/$", "");
    }

    Issued ofInstance() throws IOException {
        String session = send(request("/latest/api/token")
                        .header("X-aws-ec2-metadata-token-ttl-seconds", "300")
                        .PUT(BodyPublishers.noBody()))
                .strip();
        S3Credentials.requirePrintable("the token of " + origin, session);
        String role = metadata(ROLES, session).strip();
        if (!role.matches("[\\w+=,.@-]{1,64}")) {
            throw new IOException("credentials: " + origin + " names no role; attach an IAM role to the instance");
        }
        return issued(jsonFields(metadata(ROLES + role, session)), "Token");
    }

    private String metadata(String path, String session) throws IOException {
        return send(request(path).header("X-aws-ec2-metadata-token", session));
    }

    /** ECS names only a path. EKS names a URL, whose token is sent to no other host. */
    Issued ofContainer(Map<String, String> environment) throws IOException {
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
        return issued(jsonFields(send(request.build(), origin)), "Token");
    }

    private HttpRequest.Builder containerRequest(String variable, String path) throws IOException {
        if (!PATH.matcher(path).matches()) {
            throw new IOException(
                    "credentials: " + variable + " has an invalid path (expected: such as /v1/credentials)");
        }
        return request(path);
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

    /** Reads the token each time, because Kubernetes rotates it. */
    Issued ofWebIdentity(Map<String, String> environment) throws IOException {
        String role = environment.getOrDefault(ROLE, "");
        String file = environment.getOrDefault(TOKEN_FILE, "");
        if (role.isEmpty() || file.isEmpty()) {
            throw new IOException(
                    "credentials: missing (expected: " + ROLE + " and " + TOKEN_FILE + " in the environment)");
        }
        String form = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=" + S3Signature.encode(role)
                + "&RoleSessionName=" + S3Signature.encode(environment.getOrDefault("AWS_ROLE_SESSION_NAME", "ternmq"))
                + "&WebIdentityToken="
                + S3Signature.encode(SecretText.read(TOKEN_FILE, Path.of(file)).strip());
        String response = send(request("/")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form)));
        return issued(xmlFields(response), "SessionToken");
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(origin + path));
    }

    private String send(HttpRequest.Builder builder) throws IOException {
        HttpRequest request = builder.build();
        return send(request, request.uri().toString());
    }

    /** @param shownUri names the request in errors */
    private static String send(HttpRequest request, String shownUri) throws IOException {
        String what = "credentials: " + request.method() + " " + shownUri;
        S3Http.Response response = new S3Http().send(what, () -> request, RESPONSE_BYTES_MAX);
        if (!response.isSuccess()) {
            throw new IOException(what + " failed: " + response.describe());
        }
        return response.text();
    }

    private Issued issued(Map<String, String> fields, String tokenField) throws IOException {
        for (String name : List.of("AccessKeyId", "SecretAccessKey", tokenField)) {
            if (fields.getOrDefault(name, "").isEmpty()) {
                throw malformed(name);
            }
            S3Credentials.requirePrintable(name, fields.getOrDefault(name, ""));
        }
        var credentials = new S3Credentials(
                fields.getOrDefault("AccessKeyId", ""),
                fields.getOrDefault("SecretAccessKey", ""),
                fields.getOrDefault(tokenField, ""));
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

    private Map<String, String> xmlFields(String text) throws IOException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        Map<String, String> fields = new HashMap<>();
        try {
            XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(text));
            while (xml.hasNext()) {
                xml.next();
                if (xml.isStartElement()
                        && xml.getLocalName().matches("AccessKeyId|SecretAccessKey|SessionToken|Expiration")) {
                    fields.put(xml.getLocalName(), xml.getElementText().strip());
                }
            }
        } catch (XMLStreamException invalid) {
            throw malformed("XML");
        }
        return fields;
    }
}

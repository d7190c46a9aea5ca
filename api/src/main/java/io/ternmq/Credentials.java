package io.ternmq;

/**
 * The credentials with which a client authenticates.
 *
 * @param accessKey the user name
 * @param secretKey the secret; never printed
 */
public record Credentials(String accessKey, String secretKey) {

    @Override
    public String toString() {
        return "Credentials of " + accessKey;
    }
}

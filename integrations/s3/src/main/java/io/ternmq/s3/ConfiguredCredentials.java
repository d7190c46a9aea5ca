package io.ternmq.s3;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Takes credentials from the first of AWS' default sources that is configured. The SDK's own chain takes the first that
 * responds, and stays with it, so a short outage of STS would leave a pod with its node's role. Not thread-safe.
 */
final class ConfiguredCredentials implements S3Credentials.Source {
    /** A profile without any of these only has settings, such as the region. */
    private static final List<String> PROFILE_SOURCES = List.of(
            "aws_access_key_id", "role_arn", "credential_process", "sso_session", "sso_role_name", "login_session");

    /** @param provider caches the credentials */
    private record Choice(String name, AwsCredentialsProvider provider) {}

    private @Nullable Choice choice;

    @Override
    public S3Credentials get() throws IOException {
        Choice current = choice == null
                ? CredentialsIssuer.resolve("AWS' configuration", ConfiguredCredentials::choose)
                : choice;
        try {
            choice = current;
            return CredentialsIssuer.convert(
                    CredentialsIssuer.resolve(current.name, current.provider::resolveCredentials));
        } catch (IOException failed) {
            choice = null; // some providers would repeat their first failure for ever
            if (current.provider instanceof SdkAutoCloseable closeable) {
                closeable.close();
            }
            throw failed;
        }
    }

    private static Choice choose() {
        if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID)) {
            return new Choice("the system properties", SystemPropertyCredentialsProvider.create());
        } else if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE) && isSet(SdkSystemSetting.AWS_ROLE_ARN)) {
            return new Choice("the web identity", WebIdentityTokenFileCredentialsProvider.create());
        } else if (hasProfile()) {
            return new Choice("AWS' profile", ProfileCredentialsProvider.create());
        } else if (isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)) {
            return new Choice("the container's role", ContainerCredentialsProvider.create());
        }
        return new Choice(
                "the instance's role, which applies without AWS_ACCESS_KEY_ID or another source",
                InstanceProfileCredentialsProvider.create());
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isEmpty()).isPresent();
    }

    private static boolean hasProfile() {
        return ProfileFile.defaultProfileFile()
                .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                .filter(profile -> PROFILE_SOURCES.stream().anyMatch(profile.properties()::containsKey))
                .isPresent();
    }
}

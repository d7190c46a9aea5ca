package io.ternmq.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.backup.BackupCatalog;
import io.ternmq.backup.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketFeaturesTest {
    @TempDir
    Path folder;

    private MockBucket bucket;
    private String destination;

    @BeforeEach
    void start() throws IOException {
        bucket = new MockBucket();
        Path keys = Files.writeString(folder.resolve("keys"), "AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b\n");
        destination = bucket.destination("&credentials=" + keys);
    }

    @AfterEach
    void stop() {
        bucket.close();
    }

    @ParameterizedTest
    @CsvSource({"GLACIER, false", "DEEP_ARCHIVE, true", "ColdArchive, false", "INTELLIGENT_TIERING, false"})
    void aNewBackupDoesNotDependOnArchivedObjects(String storageClass, boolean isEncrypted) throws IOException {
        String url = destination
                + (isEncrypted ? "&encryption-key=" + Files.writeString(folder.resolve("key"), "1".repeat(64)) : "");
        var catalog = new BackupCatalog(BackupStore.of(url, System::currentTimeMillis));
        try (TernMQ mq = TernMQ.at("file:" + folder.resolve("data"))
                .set("backup.destination", url)
                .open()) {
            mq.producer().open().send(Message.to("orders").body("first"));
            String first = mq.admin().backup().id();
            bucket.archivePieces(storageClass);
            assertThat(problems(catalog, first)).isNotEmpty().allMatch(text -> text.contains("is archived"));

            assertThat(problems(catalog, mq.admin().backup().id())).isEmpty();
        }
    }

    private static List<String> problems(BackupCatalog catalog, String id) throws IOException {
        return catalog.verify(id, bytes -> {}).get(0).problems();
    }

    @Test
    void uploadsAskForServerSideEncryptionInSignedHeaders() throws IOException {
        String key = "arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab";
        BackupStore store = BackupStore.of(destination + "&sse=aws:kms&sse-key=" + key, System::currentTimeMillis);

        store.put("piece", new byte[] {7}, 1);

        assertThat(store.get("piece", 1)).containsExactly(7);
        assertThat(bucket.requests)
                .filteredOn(headers -> headers.containsKey("Content-MD5"))
                .singleElement()
                .satisfies(headers -> {
                    assertThat(headers.getFirst(MockBucket.SSE)).isEqualTo("aws:kms");
                    assertThat(headers.getFirst(MockBucket.SSE + "-aws-kms-key-id"))
                            .isEqualTo(key);
                    assertThat(headers.getFirst("Authorization"))
                            .contains(MockBucket.SSE + ";" + MockBucket.SSE + "-aws-kms-key-id");
                });
    }

    @Test
    void aServerThatIgnoresTheEncryptionHeaderGetsNoBackup() throws IOException {
        bucket.encrypts = false;
        BackupStore store = BackupStore.of(destination + "&sse=AES256", System::currentTimeMillis);

        assertThatThrownBy(store::lock).hasMessageContaining("ignores the request to encrypt");
        assertThat(store.list("")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"sse=aes, an invalid sse", "sse-key=k, without KMS", "sse=AES256&sse-key=k, without KMS"})
    void anEncryptionThatCannotWorkIsRejected(String query, String message) {
        assertThatThrownBy(() -> S3Address.parse(destination + "&" + query)).hasMessageContaining(message);
    }

    @Test
    void aBucketThatArchivesNewObjectsIsRejected() {
        bucket.defaultClass = "Archive";

        assertThatThrownBy(BackupStore.of(destination, System::currentTimeMillis)::lock)
                .hasMessageContaining("archives new objects");
    }

    @ParameterizedTest
    @CsvSource({
        "shop.oss-cn-hangzhou.aliyuncs.com/tern, shop.oss-cn-hangzhou.aliyuncs.com/?q, tern/, cn-hangzhou",
        "shop.oss-cn-beijing-internal.aliyuncs.com, shop.oss-cn-beijing-internal.aliyuncs.com/?q, '', cn-beijing",
        "shop-125.cos.ap-beijing.myqcloud.com/a/b, shop-125.cos.ap-beijing.myqcloud.com/?q, a/b/, ap-beijing",
        "shop.s3.eu-west-1.amazonaws.com/tern, shop.s3.eu-west-1.amazonaws.com/?q, tern/, eu-west-1",
        "shop.example.org/tern?addressing=virtual, shop.example.org/?q, tern/, us-east-1",
        "s3.eu-west-1.amazonaws.com/shop/tern?region=eu-west-1, s3.eu-west-1.amazonaws.com/shop?q, tern/, eu-west-1",
        "bucket.vpce-1.s3.us-east-1.vpce.amazonaws.com/shop, bucket.vpce-1.s3.us-east-1.vpce.amazonaws.com/shop?q, '',"
                + " us-east-1"
    })
    void theBucketIsInTheHostOrInThePath(String url, String listing, String prefix, String region) {
        S3Address address = S3Address.parse("s3+https://" + url);

        assertThat(address.uri("?q")).hasToString("https://" + listing);
        assertThat(address.prefix()).isEqualTo(prefix);
        assertThat(address.region()).isEqualTo(region);
    }
}

<?xml version="1.0" encoding="UTF-8"?>
<project>
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ternmq</groupId>
    <artifactId>ternmq</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ternmq-cluster</artifactId>
  <name>TernMQ cluster</name>
  <description>Raft replication of a shard's log.</description>

  <properties>
    <skipTests>${tests.shared}</skipTests>
    <ratis.version>3.3.1</ratis.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-shard</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-log</artifactId>
    </dependency>
    <dependency>
      <!-- Votes, elections, membership, and a log that a majority has forced. -->
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <!-- Ratis asks for 1.1.0, whose bundled Netty lacks security fixes of HTTP/2. -->
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-thirdparty-misc</artifactId>
      <version>1.1.2</version>
    </dependency>
    <dependency>
      <!-- The compiler warns where it does not find the annotations of the gRPC in Ratis. -->
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <version>${errorprone.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-log</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-test-fixtures</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-shard</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-haproxy</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-tls</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

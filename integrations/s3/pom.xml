<?xml version="1.0" encoding="UTF-8"?>
<project>
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ternmq</groupId>
    <artifactId>ternmq</artifactId>
    <version>0.5.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ternmq-s3</artifactId>
  <name>TernMQ S3</name>
  <description>Stores backups in an S3-compatible bucket.</description>

  <properties>
    <maven.test.skip>${quick}</maven.test.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-embedded</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-test-fixtures</artifactId>
    </dependency>
  </dependencies>
</project>

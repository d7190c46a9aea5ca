<?xml version="1.0" encoding="UTF-8"?>
<project>
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ternmq</groupId>
    <artifactId>ternmq</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ternmq-server-tests</artifactId>
  <name>TernMQ server tests</name>
  <description>Server, command-line and architecture tests, separate so that other modules need not wait. Tests only.</description>

  <properties>
    <!-- These tests mostly wait. They change loggers and system properties, so classes cannot run concurrently in one JVM. -->
    <forkCount>3</forkCount>
    <!-- ArchUnit's model of all classes nearly fills the usual heap. -->
    <jvm.heap>-Xms1g -Xmx1g</jvm.heap>
    <!-- Nobody depends on tests. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-registry</artifactId>
      <scope>test</scope>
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
      <artifactId>ternmq-tls</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- ZooKeeper's server needs this and the next. -->
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <version>4.2.40</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <version>1.1.10.13</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- So that the rules of the house are checked for these modules, too. -->
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-junit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Starts databases for the commands' tests. -->
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-jdbc</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.mariadb.jdbc</groupId>
      <artifactId>mariadb-java-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.mysql</groupId>
      <artifactId>mysql-connector-j</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Only tests that ask for it run side by side. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <includes>**/*Test.java</includes>
          <environmentVariables>
            <!-- A busy machine exceeds the commands' default timeout. -->
            <TERN_TIMEOUT>30s</TERN_TIMEOUT>
          </environmentVariables>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.config.executor-service = WORKER_THREAD_POOL
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 2
              jqwik.database = target/jqwik-database
              jqwik.reporting.onlyfailures = true
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <!-- OpenApiTest generates a client and compiles it with these. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-openapi-generator</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.openapitools</groupId>
                  <artifactId>openapi-generator-cli</artifactId>
                  <version>7.27.0</version>
                </artifactItem>
                <artifactItem>
                  <groupId>jakarta.annotation</groupId>
                  <artifactId>jakarta.annotation-api</artifactId>
                  <version>3.0.0</version>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.basedir}/target/openapi</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project>
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ternmq</groupId>
    <artifactId>ternmq</artifactId>
    <version>0.2.0-SNAPSHOT</version>
  </parent>

  <artifactId>ternmq-examples</artifactId>
  <name>TernMQ examples</name>
  <description>Runnable examples. A test checks that the README quotes them correctly.</description>

  <properties>
    <maven.test.skip>${quick}</maven.test.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-embedded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.mariadb.jdbc</groupId>
      <artifactId>mariadb-java-client</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-json</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- For examples/run. -->
            <id>write-down-the-class-path</id>
            <phase>process-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/runtime-classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- What tests use: examples/run, which sets run-only, does not wait for it. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!run-only</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.ternmq</groupId>
          <artifactId>ternmq-junit</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.ternmq</groupId>
          <artifactId>ternmq-jdbc</artifactId>
          <type>test-jar</type>
        </dependency>
        <dependency>
          <groupId>io.ternmq</groupId>
          <artifactId>ternmq-test-fixtures</artifactId>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- Fetches what it takes to run the broker of @EmbeddedKafka with a plain java -cp. Compiles nothing. -->
<project>
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.ternmq.peers</groupId>
  <artifactId>embedded-kafka</artifactId>
  <version>0</version>
  <packaging>pom</packaging>

  <properties>
    <embedded-kafka.version>4.2.1</embedded-kafka.version>
    <lib>${project.build.directory}/lib</lib>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.kafka</groupId>
      <artifactId>spring-kafka-test</artifactId>
      <version>${embedded-kafka.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>fetch</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${lib}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

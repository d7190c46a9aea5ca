<?xml version="1.0" encoding="UTF-8"?>
<project>
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.ternmq</groupId>
    <artifactId>ternmq</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ternmq-test-summary</artifactId>
  <name>TernMQ skipped tests</name>
  <description>Ends the build with a list of the tests that it skipped and, with -Pcoverage, the coverage.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Evaluated here, so that it is the start of the whole build. -->
    <build.start>${maven.build.timestamp}</build.start>
    <spring-boot.tests>skipped</spring-boot.tests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jacoco</groupId>
      <artifactId>org.jacoco.report</artifactId>
      <version>${jacoco.version}</version>
    </dependency>

    <!-- Only for the order of the build: the checker runs after the other tests that can be skipped. -->
    <dependency>
      <groupId>io.ternmq</groupId>
      <artifactId>ternmq-checker</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Unlike Ant's output, this plugin's is also printed with -q. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <executions>
          <execution>
            <id>list-skipped-tests</id>
            <phase>verify</phase>
            <goals>
              <goal>java</goal>
            </goals>
            <configuration>
              <mainClass>io.ternmq.tests.summary.SkippedTests</mainClass>
              <arguments>
                <argument>${project.basedir}/../..</argument>
                <argument>${build.start}</argument>
                <argument>${spring-boot.tests}</argument>
                <argument>${quick}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>report-coverage</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <java classname="io.ternmq.tests.summary.Coverage" classpathref="maven.compile.classpath"
                          fork="true" failonerror="true" taskname="coverage">
                      <arg file="${project.basedir}/../.."/>
                      <arg file="${project.build.directory}/coverage"/>
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Active together with the root's profile of this name. -->
      <id>spring-boot</id>
      <activation>
        <property>
          <name>!maven.repo.local</name>
        </property>
      </activation>
      <properties>
        <spring-boot.tests>run</spring-boot.tests>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.ternmq</groupId>
          <artifactId>ternmq-spring-boot-3-tests</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.ternmq</groupId>
          <artifactId>ternmq-spring-boot-4-tests</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.ternmq</groupId>
          <artifactId>ternmq-stack-tests</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

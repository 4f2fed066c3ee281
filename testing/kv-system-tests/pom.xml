<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringhold</groupId>
    <artifactId>ringhold</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kv-system-tests</artifactId>
  <description>Tests of the packaged programs, and of their compatibility with past releases.</description>

  <properties>
    <maven.build.timestamp.format>yyyy-MM-dd'T'HH:mm:ss.SSS'Z'</maven.build.timestamp.format>
    <maven.install.skip>true</maven.install.skip>
    <!-- Each way to skip the tests also skips the training. -->
    <maven.test.skip>false</maven.test.skip>
    <skipTests>${maven.test.skip}</skipTests>
    <skipITs>${skipTests}</skipITs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-verify</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Tests run commands and backups in their own JVM. -->
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>0.27.0</version>
      <scope>test</scope>
      <exclusions>
        <!-- gRPC brings Guava, and the rest is for reports in XML. -->
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.glassfish.jaxb</groupId>
          <artifactId>jaxb-runtime</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <version>${jackson.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for the order of the build: the servers are started from what kv-server has packaged. -->
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-server</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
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
      <!-- Trains the packaged programs so that they start quickly, and marks them as current so that ./kv does not build them again. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <executions>
          <execution>
            <id>train</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${skipITs}</skip>
              <executable>${project.basedir}/../../tools/build</executable>
              <arguments>
                <argument>--packaged</argument>
                <argument>${maven.build.timestamp}</argument>
              </arguments>
              <environmentVariables>
                <KV_TRAINING>1000</KV_TRAINING>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <ringhold.home>${project.basedir}/../..</ringhold.home>
          </systemPropertyVariables>
          <environmentVariables>
            <KV>${project.basedir}/../../kv</KV>
            <KV_TRAINING>1000</KV_TRAINING>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

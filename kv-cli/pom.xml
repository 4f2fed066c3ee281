<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringhold</groupId>
    <artifactId>ringhold</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>kv-cli</artifactId>
  <description>The kv command line.</description>

  <dependencies>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-bytes</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.ringhold</groupId>
      <artifactId>kv-tooling</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <version>4.7.1</version>
    </dependency>
    <dependency>
      <groupId>de.siegmar</groupId>
      <artifactId>fastcsv</artifactId>
      <version>4.4.1</version>
    </dependency>
  </dependencies>

  <build>
    <finalName>kv-cli</finalName>
    <plugins>
      <!-- No jar of an older version may stay in lib, and ./kv must not take the new ones for trained. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>drop-copied-libraries</id>
            <phase>prepare-package</phase>
          </execution>
        </executions>
      </plugin>
      <!-- What ./kv needs beside the jar. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries-of-the-command-line</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

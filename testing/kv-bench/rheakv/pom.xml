<?xml version="1.0" encoding="UTF-8"?>
<!-- No module of the build: RheaKV needs older versions of libraries that Ringhold has, too. `testing/kv-bench/bench` with the option for RheaKV builds it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ringhold</groupId>
  <artifactId>kv-bench-rheakv</artifactId>
  <version>0.1.0</version>

  <dependencies>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-rheakv-core</artifactId>
      <version>1.3.14</version>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.herald</groupId>
    <artifactId>herald</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>herald-placement</artifactId>
  <description>Which nodes announce an address. It does not depend on Akka, and does no I/O.</description>

  <dependencies>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-model</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Some tests check that the decisions fit into the messages that replicate them. -->
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-actors</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-runtime</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

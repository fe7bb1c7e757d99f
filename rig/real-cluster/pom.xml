<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.herald</groupId>
    <artifactId>herald</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>herald-real-cluster</artifactId>
  <description>A real Kubernetes on one machine, and the acceptance tests of the image on it.</description>

  <properties>
    <test.forks>1</test.forks>
    <!-- The gate runs this module's unit tests while it builds the images, so they are neither early nor late. -->
    <test.skip-units>${maven.test.skip}</test.skip-units>
    <test.skip-its>${test.skip-cluster}</test.skip-its>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-lab</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-lab</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-model</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-suite</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cel</groupId>
      <artifactId>cel</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Runs the test suites in parallel. Each suite starts its own clusters. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- GOGC makes Kubernetes' programs collect garbage less often, which costs memory and saves CPU time. -->
          <environmentVariables>
            <GOGC>300</GOGC>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <configuration>
              <includes>
                <include>${test.cluster-suites}</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Builds the jar that bin/cluster runs. Its manifest puts the libraries in lib/ on the class path. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <finalName>herald-real-cluster</finalName>
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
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

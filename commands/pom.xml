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

  <artifactId>herald-commands</artifactId>
  <description>The command line and the installer.</description>

  <properties>
    <test.skip-units>${test.skip-late}</test.skip-units>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-runtime</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-cluster-view</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-speaker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-dynamic-pools</artifactId>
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
  </dependencies>

  <build>
    <resources>
      <!-- The commands install and uninstall carry the manifests, so that a release's plugin needs no clone. -->
      <resource>
        <directory>../manifests</directory>
        <targetPath>manifests</targetPath>
        <excludes>
          <exclude>chart/**</exclude>
          <exclude>monitoring/**</exclude>
          <exclude>samples/**</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <!-- Builds herald.jar, which bin/herald and the image run. Its manifest puts the libraries in lib/ on the class path. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <finalName>herald</finalName>
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <mainClass>io.herald.commands.Main</mainClass>
            </manifest>
            <manifestEntries>
              <!-- Allows JNA and pcap4j to call C libraries. Java 22 and later print a warning without this entry. -->
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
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
      <!-- Removes the digest of each class from the manifest of the Scala library. The JVM would keep two copies of these
           digests, which take 1.5 MB of every speaker's heap. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>short-manifest</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <fileset id="scala" dir="${project.build.directory}/lib" includes="scala-library-*.jar"/>
                <pathconvert property="scala.jar" refid="scala"/>
                <jar destfile="${project.build.directory}/short-manifest.jar" filesetmanifest="skip">
                  <zipfileset src="${scala.jar}"/>
                </jar>
                <move file="${project.build.directory}/short-manifest.jar" tofile="${scala.jar}" overwrite="true"/>
                <!-- Sets a fixed timestamp, because the class data archive is valid only while the jar's is unchanged. -->
                <touch file="${scala.jar}" datetime="2026-11-23 00:00:00" pattern="yyyy-MM-dd HH:mm:ss"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>image</id>
      <build>
        <plugins>
          <!-- Writes target/bom.json, from which bin/release makes the image's bill of materials. -->
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx-plugin.version}</version>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

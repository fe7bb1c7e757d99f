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

  <artifactId>herald-image</artifactId>
  <description>The recipes of the container images, and the tools that they run. None of these classes is part of an image.</description>

  <properties>
    <test.skip-units>${test.skip-late}</test.skip-units>
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-commands</artifactId>
    </dependency>
    <dependency>
      <groupId>io.herald</groupId>
      <artifactId>herald-model</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Builds the container image, image/target/herald-image.tar. bin/image and bin/test use this profile. -->
    <profile>
      <id>image</id>
      <properties>
        <image.tar>herald-image.tar</image.tar>
        <image.kind>jvm</image.kind>
        <image.files>${project.build.directory}/${image.kind}</image.files>
        <image.entrypoint>/opt/java/bin/java,@flags,-XX:SharedArchiveFile=herald.jsa,-jar,herald.jar</image.entrypoint>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.google.cloud.tools</groupId>
            <artifactId>jib-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>image</id>
                <phase>package</phase>
                <goals>
                  <goal>buildTar</goal>
                </goals>
              </execution>
            </executions>
            <dependencies>
              <dependency>
                <groupId>com.google.cloud.tools</groupId>
                <artifactId>jib-layer-filter-extension-maven</artifactId>
                <version>${jib-layer-filter.version}</version>
              </dependency>
            </dependencies>
            <configuration>
              <from>
                <image>scratch</image>
                <platforms>
                  <platform>
                    <architecture>${image.architecture}</architecture>
                    <os>linux</os>
                  </platform>
                </platforms>
              </from>
              <to>
                <!-- The image gets the name that manifests/ uses, and a second tag with this build's version. -->
                <image>herald:0.9.0</image>
                <tags>
                  <tag>${release.version}</tag>
                </tags>
              </to>
              <outputPaths>
                <tar>${project.build.directory}/${image.tar}</tar>
              </outputPaths>
              <!-- Each directory becomes a layer: the system with Java, the dependencies, and Herald's own code. -->
              <extraDirectories>
                <paths>
                  <path>${image.files}/system</path>
                  <path>${image.files}/libraries</path>
                  <path>${image.files}/program</path>
                </paths>
                <permissions>
                  <permission>
                    <file>/app/herald</file>
                    <mode>755</mode>
                  </permission>
                  <permission>
                    <file>/opt/java/bin/*</file>
                    <mode>755</mode>
                  </permission>
                  <permission>
                    <file>/opt/java/lib/jspawnhelper</file>
                    <mode>755</mode>
                  </permission>
                  <permission>
                    <file>/usr/sbin/nft</file>
                    <mode>755</mode>
                  </permission>
                  <permission>
                    <file>/lib64/ld-linux-*</file>
                    <mode>755</mode>
                  </permission>
                  <permission>
                    <file>/lib/ld-linux-*</file>
                    <mode>755</mode>
                  </permission>
                </permissions>
              </extraDirectories>
              <!-- Drops the jars that Jib adds itself, because the class data archive is valid only for the layout of
                   image/assemble. -->
              <pluginExtensions>
                <pluginExtension>
                  <implementation>com.google.cloud.tools.jib.maven.extension.layerfilter.JibLayerFilterExtension</implementation>
                  <configuration implementation="com.google.cloud.tools.jib.maven.extension.layerfilter.Configuration">
                    <filters>
                      <filter>
                        <glob>/unused/**</glob>
                      </filter>
                    </filters>
                  </configuration>
                </pluginExtension>
              </pluginExtensions>
              <container>
                <appRoot>/unused</appRoot>
                <workingDirectory>/app</workingDirectory>
                <entrypoint>${image.entrypoint}</entrypoint>
                <args>
                  <arg>speaker</arg>
                </args>
                <environment>
                  <MALLOC_ARENA_MAX>1</MALLOC_ARENA_MAX>
                </environment>
                <ports>
                  <port>7946/tcp</port>
                  <port>7946/udp</port>
                  <port>8558/tcp</port>
                </ports>
              </container>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>assemble</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <exec executable="${project.basedir}/assemble" failonerror="true">
                      <arg value="${project.basedir}/../commands/target"/>
                      <arg value="${project.build.directory}"/>
                      <arg value="${image.architecture}"/>
                      <arg value="${release.version}"/>
                      <arg value="${image.kind}"/>
                    </exec>
                    <property file="${image.files}/flags.properties"/>
                    <exec executable="${project.basedir}/manifests" failonerror="true">
                      <arg value="${release.version}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Makes the profile "image" build the native image, with the GraalVM in GRAALVM_HOME. -->
    <profile>
      <id>native</id>
      <properties>
        <!-- What a speaker does if reflection metadata is missing. With "Throw" it logs an error and keeps announcing.
             The tests use "Exit". -->
        <native.missing>Throw</native.missing>
        <image.kind>native</image.kind>
        <image.entrypoint>/app/herald,${native.flags},-XX:MissingRegistrationReportingMode=${native.missing}</image.entrypoint>
      </properties>
    </profile>
    <!-- The image is for the building machine's architecture unless -Dimage.architecture says otherwise. -->
    <profile>
      <id>image-amd64</id>
      <activation>
        <os>
          <arch>amd64</arch>
        </os>
      </activation>
      <properties>
        <image.architecture>amd64</image.architecture>
      </properties>
    </profile>
    <profile>
      <id>image-arm64</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <image.architecture>arm64</image.architecture>
      </properties>
    </profile>
  </profiles>
</project>

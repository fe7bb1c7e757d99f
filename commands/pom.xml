<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.herald</groupId>
    <artifactId>herald</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>

  <artifactId>herald-commands</artifactId>
  <description>The command line, what operators ask with it, and the image that holds it all.</description>

  <properties>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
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
    <!-- Builds the container image, cluster-bootstrap/target/herald-image.tar. bin/image and bin/test use this profile. -->
    <profile>
      <id>image</id>
      <properties>
        <image.tar>herald-image.tar</image.tar>
        <image.kind>jvm</image.kind>
        <image.files>${project.build.directory}/image</image.files>
        <image.entrypoint>/opt/java/bin/java,@flags,-XX:SharedArchiveFile=herald.jsa,-jar,herald.jar</image.entrypoint>
      </properties>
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
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>assemble</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <exec executable="${project.basedir}/image/assemble" failonerror="true">
                      <arg value="${project.build.directory}"/>
                      <arg value="${image.architecture}"/>
                      <arg value="${release.version}"/>
                      <arg value="${image.kind}"/>
                    </exec>
                    <property file="${image.files}/flags.properties"/>
                    <exec executable="${project.basedir}/image/manifests" failonerror="true">
                      <arg value="${release.version}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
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
                <image>herald:0.7.0</image>
                <tags>
                  <tag>${release.version}</tag>
                </tags>
              </to>
              <outputPaths>
                <tar>${maven.multiModuleProjectDirectory}/cluster-bootstrap/target/${image.tar}</tar>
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
        <image.files>${project.build.directory}/native/image</image.files>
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

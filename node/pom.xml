<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-node</artifactId>
  <description>The server process and the distribution: configuration, wiring, shutdown.</description>
  <properties><forkCount>2</forkCount></properties>

  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-peer</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-http</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-grpc</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-cli</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-slf4j_2.13</artifactId></dependency>
    <dependency><groupId>io.kamon</groupId><artifactId>kamon-prometheus_2.13</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The distribution that bin/sampo starts: target/dist/{bin,lib}. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.build.directory}/dist/lib</outputDirectory></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Writes the class path for ./dev faults sweep. -->
            <id>class-path-of-programs</id><phase>process-test-classes</phase><goals><goal>build-classpath</goal></goals>
            <configuration><outputFile>${project.build.directory}/test-classpath</outputFile></configuration>
          </execution>
          <execution>
            <id>jars</id><phase>prepare-package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration><includeScope>runtime</includeScope><outputDirectory>${project.build.directory}/jars</outputDirectory></configuration>
          </execution>
          <execution>
            <!-- Unpacks the native LevelDB library, so that the server need not do so at each start. -->
            <id>native</id><phase>prepare-package</phase><goals><goal>unpack-dependencies</goal></goals>
            <configuration><includeArtifactIds>leveldbjni-all</includeArtifactIds><includes>META-INF/native/linux64/*,META-INF/native/osx/*</includes><outputDirectory>${project.build.directory}/dist/lib/native</outputDirectory></configuration>
          </execution>
          <execution>
            <!-- Unpacks the codecs of Parquet, which cannot load from a temporary folder that is read-only or noexec. -->
            <id>native-codecs</id><phase>prepare-package</phase><goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>zstd-jni,snappy-java,lz4-java,native-linux-x86_64,native-linux-aarch64</includeArtifactIds>
              <includes>**/linux/amd64/*.so,**/linux/aarch64/*.so,**/Linux/x86_64/*.so,**/Linux/aarch64/*.so,lib/linux-*/*.so</includes>
              <outputDirectory>${project.build.directory}/dist/lib/native</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>jar-order</id><phase>prepare-package</phase><goals><goal>build-classpath</goal></goals>
            <configuration><includeScope>runtime</includeScope><prefix>.</prefix><pathSeparator>:</pathSeparator><outputFile>${project.build.directory}/jar-order</outputFile></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>commit</id><phase>generate-resources</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>bash</executable>
              <arguments><argument>${project.basedir}/src/main/build/commit</argument><argument>${project.build.outputDirectory}</argument></arguments>
            </configuration>
          </execution>
          <execution>
            <id>distribution</id><phase>package</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>bash</executable>
              <arguments><argument>${project.basedir}/src/main/build/distribution</argument><argument>${project.build.directory}</argument><argument>${project.build.finalName}.jar</argument></arguments>
              <environmentVariables><SAMPO_AOT>${sampo.aot}</SAMPO_AOT></environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

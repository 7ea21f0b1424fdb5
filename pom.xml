<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.sampo</groupId>
  <artifactId>sampo</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Sampo</name>
  <description>A distributed vector database on Apache Pekko, wire-compatible with Qdrant 1.21.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <modules>
    <module>storage</module>
    <module>shard-actors</module>
    <module>transfer-fsm</module>
    <module>actors</module>
    <module>http</module>
    <module>grpc</module>
    <module>node/network</module>
    <module>node/cli</module>
    <module>node</module>
    <module>node/server</module>
    <module>node/junit</module>
    <module>tests</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>

    <pekko.version>1.7.0</pekko.version>
    <pekko-http.version>1.4.2</pekko-http.version>
    <pekko-grpc.version>1.1.1</pekko-grpc.version>
    <jackson.version>2.23.1</jackson.version>
    <qdrant-client.version>1.20.0</qdrant-client.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>3.25.9</protobuf.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <microraft.version>0.9</microraft.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <s3proxy.version>2.9.0</s3proxy.version>
    <netty.version>4.2.22.Final</netty.version>
    <kamon.version>2.8.1</kamon.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <jspecify.version>1.0.1</jspecify.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <commonmark.version>0.33.0</commonmark.version>

    <!-- Flags that every Sampo JVM needs: the server, the tests and the tools. -->
    <jvm.flags>--add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.flags>
    <!-- Most tests end before the optimizing compiler pays off. Modules with hot loops override this. -->
    <test.jvm.flags>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=200m -Dsampo.simd=false</test.jvm.flags>
    <optimizing.jvm.flags>"@${maven.multiModuleProjectDirectory}/target/jit-options"</optimizing.jvm.flags>
    <!-- Class loading then causes no full collections. Server processes still verify the bytecode that they load. -->
    <test.loading.flags>-XX:MetaspaceSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.loading.flags>
    <!-- PEM keys pass through a key store in memory, whose encryption is slow without the optimizing compiler. -->
    <test.key.flags>-Dkeystore.pkcs12.keyPbeIterationCount=1</test.key.flags>
    <test.os.flags/>
    <!-- Each test JVM loads and compiles the same code again. Only modules whose tests mostly wait have two. -->
    <forkCount>1</forkCount>
    <!-- ./dev test runs the tags on request; see docs/contributing/testing.md. -->
    <excluded.tags>extended,long</excluded.tags>

    <!-- False in a module whose test fixtures other modules use: it then has a test-jar. -->
    <fixtures.private>true</fixtures.private>
    <!-- A group of the Enforcer's list below that a module may depend on. -->
    <confined.library>none</confined.library>

    <format.mode>check</format.mode>
    <format.skip>true</format.skip>
    <ci.directory>${maven.multiModuleProjectDirectory}/.ci</ci.directory>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-bom_2.13</artifactId><version>${pekko.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws-sdk.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>io.sampo</groupId><artifactId>sampo-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-io</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-keyvalue</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-wal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-qdrant</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-shard-actors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-transfer-fsm</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-socket</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-wire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-control</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-data</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-placement</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-standby</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-inference</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-monitoring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-peer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-grpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-network</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.sampo</groupId><artifactId>sampo-node</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>io.microraft</groupId><artifactId>microraft</artifactId><version>${microraft.version}</version></dependency>
      <!-- Annotations that MicroRaft's classes carry, for the compiler only. -->
      <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><version>3.0.2</version></dependency>

      <!-- Pinned, as Pekko gRPC would select older versions. -->
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_2.13</artifactId><version>${pekko-http.version}</version></dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http-core_2.13</artifactId><version>${pekko-http.version}</version></dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-parsing_2.13</artifactId><version>${pekko-http.version}</version></dependency>
      <!-- Pekko gRPC depends on two artifacts that are not published for this version. Its server needs neither. -->
      <dependency>
        <groupId>org.apache.pekko</groupId><artifactId>pekko-grpc-runtime_2.13</artifactId><version>${pekko-grpc.version}</version>
        <exclusions>
          <exclusion><groupId>org.apache.pekko</groupId><artifactId>pekko-discovery_2.13</artifactId></exclusion>
          <exclusion><groupId>org.apache.pekko</groupId><artifactId>pekko-http-cors_2.13</artifactId></exclusion>
          <!-- 10 MB that only the gRPC client uses. -->
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId><version>${qdrant-client.version}</version></dependency>

      <!-- Validates responses against the OpenAPI description in tests. Later versions need another Jackson. -->
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>2.0.8</version></dependency>

      <!-- Must precede leveldbjni-all, which bundles an older copy of this API that the pure-Java LevelDB cannot use. -->
      <dependency><groupId>io.github.pcmind</groupId><artifactId>leveldb-api</artifactId><version>1.2</version></dependency>
      <dependency><groupId>org.fusesource.leveldbjni</groupId><artifactId>leveldbjni-all</artifactId><version>1.8</version></dependency>
      <dependency><groupId>io.github.pcmind</groupId><artifactId>leveldb</artifactId><version>1.2</version></dependency>
      <!-- Pure-Java decoders for Brotli and Zstandard, which the JDK lacks. -->
      <dependency><groupId>org.brotli</groupId><artifactId>dec</artifactId><version>0.1.2</version></dependency>
      <dependency><groupId>io.airlift</groupId><artifactId>aircompressor</artifactId><version>2.0.3</version></dependency>
      <!-- Data files of sampo load and export: Parquet and its codecs, xz, and CSV. The server loads none of them. -->
      <dependency><groupId>dev.hardwood</groupId><artifactId>hardwood-core</artifactId><version>1.1.0.Final</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.13</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.6.0-3</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.17.1</version></dependency>
      <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><version>1.24.0</version></dependency>
      <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-aarch64</artifactId><version>1.24.0</version></dependency>
      <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><version>1.13</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId><version>1.14.1</version></dependency>
      <!-- Pinned, as gRPC would select the variant for Android. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>2.0.0</version></dependency>
      <!-- Stemmers and ASCII folding for text indexes. -->
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>10.6.1</version></dependency>
      <!-- Dictionary-based word segmentation for scripts without spaces. -->
      <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId><version>79.1</version></dependency>
      <!-- Verifies JWTs. Its only dependency is Jackson. -->
      <dependency><groupId>com.auth0</groupId><artifactId>java-jwt</artifactId><version>4.6.2</version></dependency>
      <!-- Parses DER-encoded private keys. The version matches that of pekko-pki. -->
      <dependency><groupId>com.hierynomus</groupId><artifactId>asn-one</artifactId><version>0.6.0</version></dependency>
      <!-- Tar headers of snapshots. Its two dependencies are pinned, as test libraries would select older versions. -->
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>3.2</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <!-- Kamon's older Scala and Config libraries are excluded, as they would override Pekko's. -->
      <dependency>
        <groupId>io.kamon</groupId><artifactId>kamon-core_2.13</artifactId><version>${kamon.version}</version>
        <exclusions>
          <exclusion><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId></exclusion>
          <exclusion><groupId>com.typesafe</groupId><artifactId>config</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId><version>${opentelemetry.version}</version>
        <!-- Spans are sent by OtlpSender instead. -->
        <exclusions>
          <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- OkHttp is only needed for the Prometheus Pushgateway, which Sampo does not use. -->
      <dependency>
        <groupId>io.kamon</groupId><artifactId>kamon-prometheus_2.13</artifactId><version>${kamon.version}</version>
        <exclusions>
          <exclusion><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>

      <!-- Azure Blob Storage, without its Netty client, and without the token cache for desktops. -->
      <dependency>
        <groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId><version>12.37.3</version>
        <exclusions>
          <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.azure</groupId><artifactId>azure-identity</artifactId><version>1.19.1</version>
        <exclusions>
          <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
          <exclusion><groupId>com.microsoft.azure</groupId><artifactId>msal4j-persistence-extension</artifactId></exclusion>
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Google Cloud Storage: the client of its JSON API, without Apache's HTTP client and the older OAuth library. -->
      <dependency>
        <groupId>com.google.apis</groupId><artifactId>google-api-services-storage</artifactId><version>v1-rev20261117-2.9.4</version>
        <exclusions>
          <exclusion><groupId>org.apache.httpcomponents</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.http-client</groupId><artifactId>google-http-client-apache-v2</artifactId></exclusion>
          <exclusion><groupId>com.google.oauth-client</groupId><artifactId>*</artifactId></exclusion>
          <!-- It would replace the newer one of commons-compress. -->
          <exclusion><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.google.api-client</groupId><artifactId>google-api-client</artifactId><version>2.9.4</version></dependency>
      <dependency>
        <groupId>com.google.auth</groupId><artifactId>google-auth-library-oauth2-http</artifactId><version>1.61.0</version>
        <exclusions>
          <exclusion><groupId>org.apache.httpcomponents</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Pinned, as gRPC would select an older version than Google's libraries need. -->
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>

      <!-- The S3 server for tests, without the SDKs of its cloud backends. -->
      <dependency>
        <groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>${s3proxy.version}</version>
        <exclusions>
          <exclusion><groupId>com.azure</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.amazonaws</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><version>${commonmark.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <compilerArgs>
              <arg>--add-modules</arg><arg>jdk.incubator.vector</arg>
            </compilerArgs>
          </configuration>
          <executions><execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots><root>${project.build.testSourceDirectory}</root><root>${ci.directory}/java</root></compileSourceRoots>
            </configuration>
          </execution></executions>
        </plugin>
        <plugin>
          <!-- With several forks, 3.5 loads the test classes in Maven's own JVM, which may be too old for them. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version>
          <configuration>
            <argLine>${jvm.flags} ${test.jvm.flags} ${test.loading.flags} ${test.key.flags} ${test.os.flags} -Duser.language=en -Duser.country=US -XX:+UseSerialGC -Xms512m -Xmn256m -ea</argLine>
            <excludedGroups>${excluded.tags}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <additionalClasspathElements><element>${ci.directory}/resources</element></additionalClasspathElements>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.4</version></plugin>
        <!-- Bound to no phase: only ./dev package runs it. -->
        <plugin>
          <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
          <configuration>
            <projectType>application</projectType><outputFormat>json</outputFormat>
            <includeProvidedScope>false</includeProvidedScope><includeLicenseText>true</includeLicenseText>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.7.0</version>
        <executions><execution><goals><goal>enforce</goal></goals><configuration><rules>
          <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
          <bannedDependencies>
            <message>Each of these libraries belongs to one module.</message>
            <searchTransitive>false</searchTransitive>
            <excludes>
              <exclude>io.microraft</exclude><exclude>software.amazon.awssdk</exclude><exclude>dev.hardwood</exclude>
              <exclude>com.azure</exclude><exclude>com.google.apis</exclude><exclude>com.google.auth</exclude>
            </excludes>
            <includes><include>${confined.library}</include></includes>
          </bannedDependencies>
        </rules></configuration></execution></executions>
      </plugin>
      <plugin>
        <!-- Also made when tests are skipped, as an empty jar: Maven resolves it all the same. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution>
          <id>fixtures</id><goals><goal>test-jar</goal></goals>
          <configuration><skip>${fixtures.private}</skip></configuration>
        </execution></executions>
      </plugin>
      <!-- The formatter runs once for all modules, in a JVM of its own. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <inherited>false</inherited>
        <executions><execution>
          <id>formatter</id><phase>initialize</phase><goals><goal>copy</goal></goals>
          <configuration>
            <skip>${format.skip}</skip>
            <artifactItems><artifactItem>
              <groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId>
              <version>${google-java-format.version}</version><classifier>all-deps</classifier>
            </artifactItem></artifactItems>
            <outputDirectory>${project.build.directory}</outputDirectory>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution>
          <id>format</id><inherited>false</inherited><phase>process-sources</phase><goals><goal>exec</goal></goals>
          <configuration>
            <skip>${format.skip}</skip>
            <executable>bash</executable>
            <arguments>
              <argument>${project.basedir}/.ci/format</argument>
              <argument>${format.mode}</argument>
              <argument>${project.build.directory}/google-java-format-${google-java-format.version}-all-deps.jar</argument>
            </arguments>
          </configuration>
        </execution><execution>
          <id>jit-options</id><inherited>false</inherited><phase>generate-test-resources</phase><goals><goal>exec</goal></goals>
          <configuration>
            <skip>${maven.test.skip}</skip>
            <executable>bash</executable>
            <arguments><argument>${project.basedir}/.ci/jit-options</argument></arguments>
            <outputFile>${project.build.directory}/jit-options</outputFile>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- If Maven runs on an older JDK, the tests need a newer one. .ci/javac finds it by itself. -->
      <id>older-jdk</id>
      <activation><jdk>(,25)</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-toolchains-plugin</artifactId><version>3.3.0</version>
            <executions><execution><phase>process-test-classes</phase><goals><goal>select-jdk-toolchain</goal></goals>
              <configuration><version>[25,)</version></configuration></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Long tests, selected by tag or by name, need the optimizing compiler. -->
      <id>tests-by-tag</id>
      <activation><property><name>groups</name><value>long</value></property></activation>
      <properties><test.jvm.flags>${optimizing.jvm.flags}</test.jvm.flags></properties>
    </profile>
    <profile>
      <id>tests-by-name</id>
      <activation><property><name>test</name></property></activation>
      <properties><test.jvm.flags>${optimizing.jvm.flags}</test.jvm.flags></properties>
    </profile>
    <profile>
      <!-- Huge pages spare short-lived JVMs most of their page faults. -->
      <id>linux</id>
      <activation><os><name>linux</name></os></activation>
      <properties><test.os.flags>-XX:+UseTransparentHugePages -Xlog:pagesize=off</test.os.flags></properties>
    </profile>
    <profile>
      <!-- The console shows only each module's totals, and what FailurePrinter prints. -->
      <id>quiet-tests</id>
      <activation><property><name>!test.verbose</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <redirectTestOutputToFile>true</redirectTestOutputToFile>
              <statelessTestsetInfoReporter><disable>true</disable></statelessTestsetInfoReporter>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The formatter and static analysis. With -Dquick, Maven compiles in its own JVM, which must be a JDK 25. -->
      <id>checks</id>
      <activation><property><name>!quick</name></property></activation>
      <properties>
        <format.skip>false</format.skip>
        <!-- One AOT cache serves both modes well enough for tests. -->
        <sampo.aot>alone</sampo.aot>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <fork>true</fork>
              <executable>${ci.directory}/javac</executable>
              <compilerArgs combine.children="append">
                <!-- Selects the compiler server of this build. javac ignores it. -->
                <arg>-XDbuild=${maven.build.timestamp}</arg>
                <!-- Disabled lints: incubating warns at every compilation; processing, because JUnit and JSpecify annotations have no processor; path, because a module without sources has no classes folder. -->
                <arg>-Xlint:all,-processing,-incubating,-classfile,-path</arg>
                <arg>-Werror</arg>
                <arg>-Xdoclint:all,-missing</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <!-- Disabled checks: StringSplitter and UnusedVariable have false positives on record patterns; MixedMutabilityReturnType rejects an early `return List.of()` in a method that fills a list; the rest conflict with this project's style. -->
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:MissingSummary:OFF -Xep:StringSplitter:OFF -Xep:UnusedVariable:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:ImmutableEnumChecker:OFF -Xep:EqualsGetClass:OFF -Xep:JavaTimeDefaultTimeZone:OFF -Xep:ArrayRecordComponent:OFF -Xep:InlineMeSuggester:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:StringConcatToTextBlock:OFF -Xep:PatternMatchingInstanceof:OFF -Xep:VoidUsed:OFF -Xep:EffectivelyPrivate:OFF -Xep:AssignmentExpression:OFF -Xep:MixedMutabilityReturnType:OFF</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions><execution>
              <id>discard-unchecked</id><phase>initialize</phase><goals><goal>exec</goal></goals>
              <configuration>
                <executable>bash</executable>
                <arguments>
                  <argument>${ci.directory}/discard-unchecked</argument>
                  <argument>${project.build.outputDirectory}</argument>
                  <argument>${project.build.testOutputDirectory}</argument>
                </arguments>
              </configuration>
            </execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For ./dev test: modules that lack the file test.source run no tests, and compile them only for their fixtures. -->
      <id>other-modules</id>
      <activation>
        <property><name>test.source</name></property>
        <file><missing>${basedir}/${test.source}</missing></file>
      </activation>
      <build>
        <plugins>
          <plugin><artifactId>maven-compiler-plugin</artifactId><configuration><skip>${fixtures.private}</skip></configuration></plugin>
          <plugin><artifactId>maven-surefire-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

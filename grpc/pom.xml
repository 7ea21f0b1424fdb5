<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-grpc</artifactId>
  <description>The gRPC interface.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-api</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-socket</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-grpc-runtime_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream_2.13</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <!-- For the messages of server reflection. -->
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-services</artifactId>
      <exclusions>
        <exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <properties>
    <generated.sources>${project.build.directory}/protobuf-sources</generated.sources>
  </properties>

  <build>
    <plugins>
      <plugin>
        <!-- Later versions need Maven 3.9. -->
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>3.10.3</version>
        <executions><execution>
          <goals><goal>generate</goal></goals>
          <configuration>
            <protocVersion>${protobuf.version}</protocVersion>
            <binaryMavenPlugins>
              <binaryMavenPlugin><groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version></binaryMavenPlugin>
            </binaryMavenPlugins>
            <sourceDirectories><sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory></sourceDirectories>
            <ignoreProjectDependencies>true</ignoreProjectDependencies>
            <importDependencies>
              <importDependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></importDependency>
            </importDependencies>
            <outputDirectory>${generated.sources}</outputDirectory>
            <registerAsCompilationRoot>false</registerAsCompilationRoot>
            <fatalWarnings>true</fatalWarnings>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <!-- The generated code has 300,000 lines. It is compiled on its own, without Error Prone and lint, and only when it changes. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions><execution>
          <id>generated</id><phase>process-sources</phase><goals><goal>compile</goal></goals>
          <configuration>
            <compileSourceRoots><root>${generated.sources}</root></compileSourceRoots>
            <useIncrementalCompilation>false</useIncrementalCompilation>
            <proc>none</proc>
            <debuglevel>lines,source</debuglevel>
            <parameters>false</parameters>
            <showWarnings>false</showWarnings>
            <compilerArgs combine.self="override">
              <arg>-XDbuild=${maven.build.timestamp}</arg>
            </compilerArgs>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>

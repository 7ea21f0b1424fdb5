<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-tests</artifactId>
  <description>Architecture tests, contract tests, fault tests and benchmarks.</description>

  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-junit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>4.55.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><version>5.7</version><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The servers that tests start are short-lived. SampoProcess.PRODUCTION undoes the first two. -->
          <environmentVariables>
            <JAVA_OPTS>-XX:TieredStopAtLevel=1 -Dsampo.simd=false</JAVA_OPTS>
            <QDRANT__STORAGE__WARM_UP>false</QDRANT__STORAGE__WARM_UP>
            <SAMPO_BUILD>never</SAMPO_BUILD>
          </environmentVariables>
          <!-- Keeps the servers that sampo-junit unpacks out of the home directory. -->
          <systemPropertyVariables><sampo.cache>${project.basedir}/../node/server/target/unpacked</sampo.cache></systemPropertyVariables>
          <!-- Keeps the packages that use SharedCluster together and late, so that it is seldom idle. -->
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
      <plugin>
        <!-- Writes the class path with which ./dev runs this module's programs. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>class-path-of-programs</id><phase>process-test-classes</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputFile>${project.build.directory}/test-classpath</outputFile></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-storage</artifactId>
  <description>One node's data: model, vectors, payloads, segments, journal. Also the helpers that all modules share.</description>
  <properties>
    <!-- The vector kernels need the optimizing compiler. -->
    <test.jvm.flags>${optimizing.jvm.flags}</test.jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId></dependency>
    <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <!-- leveldb-api has to come before leveldbjni-all: see the parent. -->
    <dependency><groupId>io.github.pcmind</groupId><artifactId>leveldb-api</artifactId></dependency>
    <dependency><groupId>io.github.pcmind</groupId><artifactId>leveldb</artifactId></dependency>
    <dependency><groupId>org.fusesource.leveldbjni</groupId><artifactId>leveldbjni-all</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence_2.13</artifactId></dependency>
    <dependency><groupId>io.kamon</groupId><artifactId>kamon-core_2.13</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-testkit_2.13</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- As bin/sampo does, so that paths outside ASCII work where no locale is set. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <configuration><environmentVariables><LC_ALL>C.UTF-8</LC_ALL></environmentVariables></configuration>
      </plugin>
      <plugin>
        <!-- Writes the class path for ./dev bench plan. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>class-path-of-programs</id><phase>process-test-classes</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputFile>${project.build.directory}/test-classpath</outputFile></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- In mvn verify, JIT compilation would take almost half of the tests' CPU. High thresholds keep
           the optimizing compiler to the hottest code. -->
      <id>late-optimization</id>
      <activation><property><name>!quick</name></property></activation>
      <properties>
        <test.jvm.flags>
          ${optimizing.jvm.flags}
          -XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=12000
          -XX:Tier4CompileThreshold=300000 -XX:Tier4BackEdgeThreshold=800000
        </test.jvm.flags>
      </properties>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-storage</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-engine</artifactId>
  <description>One shard: segments, indexes, search, snapshots and salvage.</description>
  <properties>
    <!-- The vector kernels need the optimizing compiler. -->
    <test.jvm.flags>${optimizing.jvm.flags}</test.jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-io</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId></dependency>
    <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-io</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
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

<?xml version="1.0" encoding="UTF-8"?>
<!-- Only resolves jetcd with the dependency versions that its users get. Not part of the reactor. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.balsa.test</groupId>
  <artifactId>etcd-clients</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.7</version>
    </dependency>
  </dependencies>
</project>

(defproject io.balsa/jepsen "0.11.0"
  :description "The workloads of this module under Jepsen's own library, for those who have five machines"
  :license {:name "Apache-2.0"}
  ;; Stay on Jepsen 0.3.11. In 0.3.12 and later, the kill fault finds no process to kill, so a test would pass without any
  ;; fault having been injected.
  :dependencies [[org.clojure/clojure "1.12.8"]
                 [org.clojure/data.json "2.5.2"]
                 [io.etcd/jetcd-core "0.8.7"]
                 [jepsen "0.3.11"]]
  :source-paths ["src" "library"]
  ;; Built by: mvn -DskipTests -pl kv-server/cli -am package
  :resource-paths ["../kv-server/target/kv-server.jar" "../kv-server/cli/target/test-classes"
                   "../kv-server/target/test-classes" "../kv-server/test-support/target/classes"]
  ;; Headless mode is needed because Elle loads a library that would otherwise require a display.
  :jvm-opts ["-Xmx8g" "-Djava.awt.headless=true"]
  :main jepsen.balsa.library)

(ns jepsen.balsa.jvm
  "The command line of a server's JVM."
  (:require [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io File)))

(def serial-collector
  "JVM flags that select the serial garbage collector. The flags also disable the other collectors, because JAVA_TOOL_OPTIONS
  may select one of them. The JVM does not start if two collectors are selected."
  ["-XX:-UseG1GC" "-XX:-UseParallelGC" "-XX:-UseShenandoahGC" "-XX:-UseZGC" "-XX:+UseSerialGC"])

(def ^:private flags
  "The JVM flags of a server. They keep the JVM's footprint small, because several servers share the machine."
  ["-Xmx256m" "-XX:TieredStopAtLevel=1"])

(def ^:private class-archive
  "JVM flags for the server's class archive, or nil if jepsen/run found no archive. The archive works only if the server's
  jar is first on the class path."
  (when-let [file (System/getProperty "balsa.classArchive")]
    [(str "-XX:SharedArchiveFile=" file) "-Xlog:cds=off" "-Xlog:cds+dynamic=off"]))

(defn command
  "Returns the command that starts a server's JVM. The :classes directory, if given, precedes the jar on the class path."
  [{:keys [jar classes]}]
  (concat [(str (io/file (System/getProperty "java.home") "bin" "java"))]
          serial-collector
          flags
          (when-not classes class-archive)
          ["-cp" (str/join File/pathSeparator (remove nil? [classes jar])) "io.balsa.Main"]))

(ns jepsen.balsa.flushes
  "Delays or blocks a server's flushes with io.balsa.process.SlowDisk. SlowDisk requires a C compiler, so a run uses SlowDisk
  only if `needed?` is true."
  (:require [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (io.balsa.process SlowDisk)
           (java.io IOException)
           (java.nio.file Files)
           (java.time Duration)))

(def faults
  "The faults that affect flushes."
  #{:slow-disk :hung-disk})

(defn needed?
  "Returns whether a test with these options and fault names delays or blocks any flush."
  [{:keys [flush-delay flush-stalls]} fault-names]
  (or flush-delay flush-stalls (some #(or (faults %) (= :power-held %)) fault-names)))

(def ^:private stall
  "The duration of a flush stall, which is an extra delay on randomly chosen flushes. It is long enough for the followers to
  get ahead of the leader's disk, but not so long that the leader appears unresponsive."
  (Duration/ofMillis 200))

(defn unavailable
  "Returns why flushes cannot be delayed on this machine, or nil if they can."
  []
  (.orElse (SlowDisk/unavailable) nil))

(defn disk
  "Returns the SlowDisk that controls a node's flushes."
  ^SlowDisk [{:keys [dir]} node]
  (SlowDisk. (.toPath (doto (io/file dir "data" (str node ".delay")) io/make-parents))))

(defn reset-delay!
  "Resets a node's flush delay to --flush-delay, and its percentage of stalled flushes to --flush-stalls. Both options
  default to zero."
  [{:keys [flush-delay flush-stalls] :as test} node]
  (.delay (disk test node) (Duration/ofMillis (or flush-delay 0)) stall (int (or flush-stalls 0))))

(defn impaired
  "Returns a map from node to disk fault (:slow-disk or :hung-disk). Nodes without a disk fault are omitted."
  [test]
  @(get-in test [:db :impaired-disks]))

(defn delay!
  "Adds a delay to each of the node's flushes."
  [test node millis]
  (.delay (disk test node) (Duration/ofMillis millis))
  (swap! (get-in test [:db :impaired-disks]) assoc node :slow-disk))

(defn hang!
  "Blocks the node's flushes."
  [test node]
  (.hang (disk test node))
  (swap! (get-in test [:db :impaired-disks]) assoc node :hung-disk))

(defn heal!
  "Ends the node's disk fault, if any."
  [test node]
  (when (get (impaired test) node)
    (reset-delay! test node)
    (swap! (get-in test [:db :impaired-disks]) dissoc node)))

(defn- waiting-threads
  "Returns the process's threads that are blocked in seccomp, as a set of /proc directories. SlowDisk uses seccomp to
  intercept flushes."
  [pid]
  (set (filter #(try
                  (str/includes? (Files/readString (.toPath (io/file % "wchan"))) "seccomp")
                  (catch IOException _exited false))
               (.listFiles (io/file "/proc" (str pid) "task")))))

(defn blocked?
  "Samples the process's threads twice, 50 ms apart. Returns whether the same thread was blocked in a flush both times."
  [pid]
  (let [before (waiting-threads pid)]
    (Thread/sleep 50)
    (boolean (some before (waiting-threads pid)))))

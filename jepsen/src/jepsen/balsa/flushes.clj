(ns jepsen.balsa.flushes
  "Delays or blocks a server's flushes with io.balsa.process.SlowDisk. SlowDisk requires a C compiler, so a run uses it only
  if `needed?` is true."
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
  "The duration of a flush stall: long enough for the followers to get ahead of the leader's disk, but not so long that the
  leader appears unresponsive."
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
  "Resets a node's flush delay and stalls to the values of --flush-delay and --flush-stalls, or to zero for an option that is
  not set."
  [{:keys [flush-delay flush-stalls] :as test} node]
  (.delay (disk test node) (Duration/ofMillis (or flush-delay 0)) stall (int (or flush-stalls 0))))

(defn impaired
  "Returns a map from each node with an impaired disk to its fault."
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
  "Ends the node's disk fault, if it has one."
  [test node]
  (when (get (impaired test) node)
    (reset-delay! test node)
    (swap! (get-in test [:db :impaired-disks]) dissoc node)))

(defn- waiting-threads
  "Returns the threads of a process that are blocked in seccomp, the mechanism that SlowDisk uses to intercept flushes."
  [pid]
  (set (filter #(try
                  (str/includes? (Files/readString (.toPath (io/file % "wchan"))) "seccomp")
                  (catch IOException _exited false))
               (.listFiles (io/file "/proc" (str pid) "task")))))

(defn blocked?
  "Returns whether the same thread of the process is blocked in a flush in two samples that are taken 50 ms apart."
  [pid]
  (let [before (waiting-threads pid)]
    (Thread/sleep 50)
    (boolean (some before (waiting-threads pid)))))

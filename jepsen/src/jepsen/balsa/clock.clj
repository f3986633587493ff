(ns jepsen.balsa.clock
  "Wall clocks of single processes, by libfaketime: Debian's package `faketime`. The machine's clock is never touched, and
  what servers measure time spans with goes on as it is."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.kv :as kv])
  (:import (java.io File IOException)
           (java.time Duration Instant)
           (java.time.format DateTimeFormatter)))

(defn library
  "The library's file, or nil where it is not installed."
  []
  (some (fn [directory]
          (let [file (io/file directory "faketime" "libfaketimeMT.so.1")]
            (when (.isFile file)
              (str file))))
        (filter File/.isDirectory (.listFiles (io/file "/usr/lib")))))

(defn- setting
  "The file from which a node's clock is set, while it runs, too."
  [{:keys [dir]} node]
  (io/file dir "data" (str node ".clock")))

(def right
  "The setting of a clock that is as it should be."
  "+0")

(defn turn!
  "Sets a node's clock: \"+3600\" is an hour ahead. Never add a rate such as \"x2\": libfaketime would then also distort the
  JVM's monotonic waits, so that threads spin or never wake up."
  [test node offset]
  (let [file (setting test node)]
    (io/make-parents file)
    (spit file (str offset "\n"))))

(defn command
  "The command that runs another one with the node's own clock."
  [test node command]
  (turn! test node right)
  (concat ["env"
           (str "LD_PRELOAD=" (library))
           (str "FAKETIME_TIMESTAMP_FILE=" (setting test node))
           "FAKETIME_CACHE_DURATION=1"
           "FAKETIME_DONT_FAKE_MONOTONIC=1"
           "FAKETIME_FORCE_MONOTONIC_FIX=0" ; Else every wait with a time limit ends at once.
           "NO_FAKE_STAT=1"]
          command))

(defn clean-up!
  "Deletes what the library leaves behind of a process that was killed."
  [pid]
  (run! #(io/delete-file (str "/dev/shm/" % pid) true) ["faketime_shm_" "sem.faketime_sem_"]))

(defn seconds-off
  "How far a server's clock is from the harness's, by the date of its answers; nil when it gives none soon."
  [server]
  (try
    (binding [kv/*timeout-ms* 1000]
      (let [{:keys [header]} (kv/exchange! "GET" (str server "/v1/status") {})
            date (Instant/from (.parse DateTimeFormatter/RFC_1123_DATE_TIME (str/trim (header "Date"))))]
        (.toSeconds (Duration/between (Instant/now) date))))
    (catch IOException _ nil)))

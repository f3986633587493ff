(ns jepsen.balsa.clock
  "Shifts the wall clocks of individual processes with libfaketime (Debian package `faketime`). The system clock and the
  servers' monotonic clocks are not affected."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.kv :as kv])
  (:import (java.io File IOException)
           (java.time Duration Instant)
           (java.time.format DateTimeFormatter)))

(defn library
  "Returns the path of libfaketime, or nil if it is not installed."
  []
  (some (fn [directory]
          (let [file (io/file directory "faketime" "libfaketimeMT.so.1")]
            (when (.isFile file)
              (str file))))
        (filter File/.isDirectory (.listFiles (io/file "/usr/lib")))))

(defn- setting
  "Returns the file that stores a node's clock offset. The offset can be changed while the server runs."
  [{:keys [dir]} node]
  (io/file dir "data" (str node ".clock")))

(def right
  "The offset of a correct clock."
  "+0")

(defn turn!
  "Sets a node's clock offset in seconds: \"+3600\" is an hour ahead. Never add a rate such as \"x2\": libfaketime would then
  also distort the JVM's monotonic waits, and threads would spin or never wake up."
  [test node offset]
  (let [file (setting test node)]
    (io/make-parents file)
    (spit file (str offset "\n"))))

(defn command
  "Resets the node's clock offset, and returns a command line that runs `command` under libfaketime. The process reads its
  offset from the file that turn! writes."
  [test node command]
  (turn! test node right)
  (concat ["env"
           (str "LD_PRELOAD=" (library))
           (str "FAKETIME_TIMESTAMP_FILE=" (setting test node))
           "FAKETIME_CACHE_DURATION=1"
           "FAKETIME_DONT_FAKE_MONOTONIC=1"
           "FAKETIME_FORCE_MONOTONIC_FIX=0" ; Otherwise, every timed wait returns immediately.
           "NO_FAKE_STAT=1"]
          command))

(defn clean-up!
  "Deletes the shared memory files that libfaketime leaves behind when a process is killed."
  [pid]
  (run! #(io/delete-file (str "/dev/shm/" % pid) true) ["faketime_shm_" "sem.faketime_sem_"]))

(defn seconds-off
  "Returns how many seconds a server's clock is ahead of the harness's clock, according to the Date header of a response.
  Returns nil if the server does not respond."
  [server]
  (try
    (binding [kv/*timeout-ms* 1000]
      (let [{:keys [header]} (kv/exchange! "GET" (str server "/v1/status") {})
            date (Instant/from (.parse DateTimeFormatter/RFC_1123_DATE_TIME (str/trim (header "Date"))))]
        (.toSeconds (Duration/between (Instant/now) date))))
    (catch IOException _ nil)))

(ns jepsen.balsa.disk
  "Disks whose power can fail: each node has a file system in a file, which loses all that was not flushed. They are those of
  kv-server/faults, and need root and a loop device for each node."
  (:require [clojure.java.io :as io])
  (:import (io.balsa.tools.faults LoopDisk)
           (java.io File IOException)))

(def faults
  "The faults that need these disks."
  #{:power :power-held})

(defn close!
  "Leaves nothing behind but the files."
  [disks]
  (run! LoopDisk/.close (vals disks)))

(defn open
  "By node, its disk; mounted below the directory. All of them or none."
  [^File directory nodes]
  (.mkdirs directory)
  (reduce (fn [disks node]
            (try
              (assoc disks node (LoopDisk/create (.toPath directory) node))
              (catch Exception failure
                (close! disks)
                (throw failure))))
          {} nodes))

(defn data
  "Where the disk's server may keep its data."
  ^File [^LoopDisk disk]
  (.toFile (.data disk)))

(defn- dark?
  "Whether nothing can be written to the disk."
  [disk]
  (try
    (io/delete-file (File/createTempFile "power" "" (.getParentFile (data disk))))
    false
    (catch IOException _ true)))

(defn cut-power!
  "The power of these disks fails at once. Their servers must be killed next. Returns the nodes of which it is shown."
  [disks]
  (LoopDisk/cutPower (vec (vals disks)))
  (mapv key (filter (comp dark? val) disks)))

(defn restore-power!
  "The disks are there again, with what had been flushed. Their servers may not run."
  [disks]
  (run! LoopDisk/.restorePower (vals disks)))

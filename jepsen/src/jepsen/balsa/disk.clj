(ns jepsen.balsa.disk
  "Disks with simulated power cuts. Each node has a file-backed file system that loses all unflushed data in a power cut. The
  disks are implemented in kv-server/faults, and require root and one loop device per node."
  (:require [clojure.java.io :as io])
  (:import (io.balsa.tools.faults LoopDisk)
           (java.io File IOException)))

(def faults
  "The faults that need these disks."
  #{:power :power-held})

(defn close!
  "Unmounts and detaches the disks. Their backing files are not deleted."
  [disks]
  (run! LoopDisk/.close (vals disks)))

(defn open
  "Creates one disk per node, and mounts the disks below the directory. Returns a map from node to disk. If a disk cannot be
  created, closes the disks created so far, and throws."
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
  "Returns the server's data directory on the disk."
  ^File [^LoopDisk disk]
  (.toFile (.data disk)))

(defn- dark?
  "Returns whether writes to the disk fail."
  [disk]
  (try
    (io/delete-file (File/createTempFile "power" "" (.getParentFile (data disk))))
    false
    (catch IOException _ true)))

(defn cut-power!
  "Cuts the power to these disks simultaneously. The caller must then kill the servers that use them. Returns the nodes whose
  disks are confirmed to have failed."
  [disks]
  (LoopDisk/cutPower (vec (vals disks)))
  (mapv key (filter (comp dark? val) disks)))

(defn restore-power!
  "Remounts the disks after a power cut. Only flushed data remains. The servers that use the disks must not be running."
  [disks]
  (run! LoopDisk/.restorePower (vals disks)))

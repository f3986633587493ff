(ns jepsen.balsa.obstacles
  "Checks whether this machine meets the prerequisites of a test."
  (:require [clojure.java.io :as io]
            [clojure.java.shell :as shell]
            [clojure.string :as str]
            [jepsen.balsa.clock :as clock]
            [jepsen.balsa.disk :as disk]
            [jepsen.balsa.flushes :as flushes]))

(defn- root?
  "Returns whether this process runs as root."
  []
  (= "root" (System/getProperty "user.name")))

(defn- commands?
  "Returns whether all of these commands are on the PATH."
  [& commands]
  (let [directories (str/split (System/getenv "PATH") #":")]
    (every? (fn [command] (some #(.canExecute (io/file % command)) directories)) commands)))

(defn- loop-devices?
  "Returns whether a loop device is free."
  []
  (zero? (:exit (shell/sh "losetup" "-f"))))

(defn obstacle
  "Returns nil if a test with these options can run on this machine. Otherwise, returns a message that explains why not."
  [{:keys [etcd net nemesis via] :as opts}]
  (let [fault? (set nemesis)]
    (cond
      (and (= "netns" net) (not (and (root?) (commands? "ip" "nft"))))
      "network namespaces need root, ip and nft (Debian: iproute2, nftables)"

      (and (= "nginx" via) (not (commands? "nginx")))
      "--via nginx needs nginx on the PATH (Debian: nginx)"

      (and etcd (not= "netns" net))
      "etcd needs --net netns, because its members must all use the same peer addresses"

      (and etcd (some #{:backup :damage} nemesis))
      "backups and damaged files are available only for Balsa"

      (and (= "netns" net) (fault? :slow))
      "links are slow by proxies only"

      (and (fault? :clock) (not (clock/library)))
      "clocks are turned by libfaketime (Debian: faketime)"

      (and (some disk/faults nemesis)
           (not (and (root?) (commands? "losetup" "mkfs.ext4" "perl") (loop-devices?))))
      "the power of disks fails for root only, with losetup, mkfs.ext4, perl and a free loop device"

      (flushes/needed? opts nemesis)
      (if etcd "slow and hung disks are available only for Balsa" (flushes/unavailable)))))

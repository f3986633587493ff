(ns jepsen.balsa.launch
  "The arguments and directories of Balsa's servers."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.clock :as clock]
            [jepsen.balsa.disk :as disk]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.jvm :as jvm]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.net :as net])
  (:import (io.balsa.process Ports)
           (io.balsa.testkit ServerProcess)
           (java.io File)
           (java.nio.file Files)
           (java.nio.file.attribute PosixFilePermissions)))

(def frequent-compaction
  "Arguments that make a server compact its log at almost every checkpoint, so that a follower often needs a snapshot after
  even a short outage."
  ["--compact-entries" "60" "--compact-tail" "10"])

(defn data-dir
  "Returns the node's data directory, which holds its log and state."
  ^File [{:keys [dir disks]} node]
  (if disks
    (disk/data (disks node))
    (io/file dir "data" node)))

(defn- advertisement!
  "Returns the --advertise-http arguments for the server at this address, or nil if the server needs none. Behind a proxy or
  nginx, the server advertises an unused port, so that clients cannot bypass the proxy. With direct connections and the
  :lost-responses fault, the server advertises a relay, which drops some responses. In both cases, this function records the
  real address in kv/real-addresses."
  [{:keys [relays via]} node address]
  (when-let [url (if (#{"proxy" "nginx"} via) (str "http://127.0.0.1:" (Ports/free)) (get-in relays [node :url]))]
    (swap! kv/real-addresses assoc (subs url (count "http://")) address)
    ["--advertise-http" url]))

(defn release-ports!
  "Frees the ports of a finished run for the next one, and forgets which of them were advertised."
  []
  (reset! kv/real-addresses {})
  (Ports/releaseAll))

(defn- authentication!
  "Writes the test's operator token to a file, and returns the arguments that enable authentication. Returns nil if the test
  has no token."
  [{:keys [dir operator-token]} node]
  (when operator-token
    (let [file (io/file dir (str node ".token"))]
      (spit file operator-token)
      (Files/setPosixFilePermissions (.toPath file) (PosixFilePermissions/fromString "rw-------"))
      ["--auth" "--operator-token" (str file)])))

(defn server
  "Returns a node's server process, configured with its directories and addresses, but not yet started."
  ^ServerProcess [{:keys [dir etcd-ports faults server-args] :as test} net node arguments]
  (let [{:keys [host http raft]} (net/address net node)
        java (cond->> (jvm/command test)
               (:clock faults) (clock/command test node))
        arguments (concat ["--id" node
                           "--data-dir" (str (data-dir test node))
                           "--http" (str host ":" http)
                           "--raft" (str host ":" raft)
                           "--cluster-id" "jepsen"
                           "--log-map-gb" "2"
                           "--state-map-gb" "2"]
                          (advertisement! test node (str host ":" http))
                          frequent-compaction
                          (when etcd-ports ["--etcd-port" (str (etcd-ports node))])
                          (authentication! test node)
                          ;; Clients in other namespaces are remote, and nginx sends its upstream's name as the host.
                          (cond
                            (= "netns" (:net test)) ["--allow-unauthenticated"]
                            (= "nginx" (:via test)) ["--allowed-hosts" "balsa"])
                          arguments
                          server-args)
        process (ServerProcess. node http (net/command net node java) arguments
                                (.toPath (io/file dir (str node ".log"))))]
    (when (flushes/needed? test (keys faults))
      (.useDisk process (flushes/disk test node)))
    process))

(defn- own-address
  "Returns the Raft address that a node advertises. With proxies, this is an unused port, so that peers cannot bypass the
  proxies. With the :member or :wipe fault, the node advertises its real address, because a rejoining server reaches its
  peers at their advertised addresses."
  [{:keys [faults] :as test} net node]
  (if (and (= "proxies" (:net test)) (not-any? faults [:member :wipe]))
    (str "127.0.0.1:" (Ports/free))
    (net/dialled net node node)))

(defn initial
  "Returns the server process, not yet started, for a node that is an initial member of the cluster."
  [{:keys [nodes] :as test} net node]
  (server test net node ["--peers" (str/join "," (map #(str % "=" (net/dialled net node %)) nodes))
                         "--advertise-raft" (own-address test net node)]))

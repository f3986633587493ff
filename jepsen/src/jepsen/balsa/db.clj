(ns jepsen.balsa.db
  "The cluster under test: servers from the executable jar, as processes of their own."
  (:require [clojure.data.json :as json]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.clock :as clock]
            [jepsen.balsa.disk :as disk]
            [jepsen.balsa.jvm :as jvm]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.signals :as signals])
  (:import (clojure.lang ExceptionInfo)
           (io.balsa.process Ports ServerProcess)
           (java.io File IOException)
           (java.util.concurrent Semaphore)))

(def ^:private patience-ms 180000)

(defn data-dir
  "Where the node keeps its log and state."
  [{:keys [dir disks]} node]
  (if disks
    (disk/data (disks node))
    (io/file dir "data" node)))

(defn- unreachable-url!
  "Returns a URL at which nothing listens, for the server at this address to advertise."
  [address]
  (let [advertised (str "127.0.0.1:" (Ports/free))]
    (swap! kv/real-addresses assoc advertised address)
    (str "http://" advertised)))

(defn- server
  "A node's place on disk and on the network; the process is not started yet."
  ^ServerProcess [{:keys [dir etcd-ports faults server-args via] :as test} net node arguments]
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
                          (when (= "proxy" via) ["--advertise-http" (unreachable-url! (str host ":" http))])
                          (when (:snapshot faults) ["--compact-entries" "60" "--compact-tail" "10"])
                          (when etcd-ports ["--etcd-port" (str (etcd-ports node))])
                          arguments
                          server-args)]
    (ServerProcess. node http (net/command net node java) arguments
                    (.toPath (io/file dir (str node ".log"))))))

(defn- own-address
  "Where a node says that it is. Behind proxies nobody listens there: others would find a way round a proxy. One that joins
  anew has no other way to them."
  [{:keys [faults] :as test} net node]
  (if (and (= "proxies" (:net test)) (not-any? faults [:member :wipe]))
    (str "127.0.0.1:" (Ports/free))
    (net/dialled net node node)))

(defn cluster
  "The servers of a test: the :net that they are on and, behind atoms, their :processes, which of them are :down since
  somebody killed them, which are :away, removed or without their disk, and what the nemesis has :counted. There is :room for
  two faults at a time."
  [{:keys [nodes] :as test} net]
  (let [peers (fn [node] (str/join "," (map #(str % "=" (net/dialled net node %)) nodes)))
        arguments (fn [node] ["--peers" (peers node), "--advertise-raft" (own-address test net node)])]
    {:net net
     :down (atom #{})
     :away (atom {})
     :counted (atom {})
     :room (Semaphore. 2 true)
     :processes (atom (into {} (map (fn [node] [node (server test net node (arguments node))])) nodes))}))

(defn process
  "The server of a node."
  ^ServerProcess [test node]
  (@(get-in test [:db :processes]) node))

(defn alive?
  "Whether the node's process runs, be it stopped."
  [test node]
  (.isAlive (process test node)))

(defn url
  "Where clients reach a node. Of a cluster that is not ours the test says it in :urls."
  [{:keys [urls] :as test} node]
  (if urls
    (urls node)
    (let [{:keys [host http]} (net/address (get-in test [:db :net]) node)]
      (str "http://" host ":" http))))

(defn command-beside
  "The command that runs another one on the machine of a node: cut off with it, where machines can be. Of a cluster that is
  not ours, here."
  [{:keys [urls] :as test} node command]
  (if urls
    command
    (net/command (get-in test [:db :net]) node command)))

(defn status
  "What a node says of itself, or nil when it does not answer soon."
  [test node]
  (try
    (binding [kv/*timeout-ms* 400]
      (:body (kv/exchange! "GET" (str (url test node) "/v1/status") {})))
    (catch IOException _ nil)))

(defn leader
  "The node that leads, by its own account; of two that do, the one with the greater term. Nil when none does."
  [test]
  (->> (:nodes test)
       (pmap (fn [node] (assoc (status test node) :node node)))
       (filter #(= "leader" (:role %)))
       (sort-by :term)
       last
       :node))

(defn ended-by-themselves
  "The nodes whose processes have ended though nobody killed them."
  [test]
  (let [down @(get-in test [:db :down])]
    (remove #(or (down %) (alive? test %)) (:nodes test))))

(defn- last-words
  "The last line that a node's server has logged, but for those of a stack trace."
  [{:keys [dir]} node]
  (last (remove #(str/starts-with? % "\t") (str/split-lines (slurp (io/file dir (str node ".log")))))))

(defn await!
  "Waits until (f) has a result, and returns it; throws when it has none for a long time, or a server has ended by itself."
  [test what f]
  (let [end (+ (System/currentTimeMillis) patience-ms)]
    (loop []
      (or (f)
          (let [ended (ended-by-themselves test)]
            (cond
              (seq ended) (throw (ex-info (str "in vain, since " (str/join ", " ended) " ended by itself: " what
                                               "; its last line: " (last-words test (first ended)))
                                          {}))
              (< end (System/currentTimeMillis)) (throw (ex-info (str "in vain for a long time: " what) {})))
            (Thread/sleep 50)
            (recur))))))

(defn await-leader
  "Waits for a leader, and returns it."
  [test]
  (await! test "a leader" #(leader test)))

(defn leader-soon
  "Waits a few seconds for a leader; nil when there is none, as in a partition."
  [test]
  (some #(or (leader test) (Thread/sleep (long %))) (repeat 20 100)))

(defn status-soon
  "Waits until a node that was just started says something of itself; nil when that takes too long."
  [test node]
  (some #(or (status test node) (Thread/sleep (long %))) (repeat 200 100)))

(defn await-service
  "Waits until every node answers reads."
  [test]
  (doseq [node (:nodes test)]
    (await! test (str node " answers")
            #(try
               (kv/get (url test node) "ready")
               (catch ExceptionInfo _ nil)))))

(defn- ask!
  "Asks the cluster, by way of each node until one answers with success; that body, or nil."
  [test method path body]
  (some (fn [node]
          (try
            (let [answer (kv/exchange! method (str (url test node) path) {:body body})]
              (when (#{200 201} (:status answer))
                (:body answer)))
            (catch IOException _ nil)))
        (filter #(alive? test %) (:nodes test))))

(defn members
  "Who belongs to the cluster, as the leader says."
  [test]
  (when-let [node (leader test)]
    (:members (:body (kv/exchange! "GET" (str (url test node) "/v1/cluster") {})))))

(defn remove-member!
  "Has the cluster let the node go; nil when it refuses."
  [test node]
  (ask! test "DELETE" (str "/v1/cluster/members/" node) nil))

(defn add-member!
  "Has the cluster take the node in, which was started by join!."
  [test node]
  (let [raft (net/dialled (get-in test [:db :net]) node node)]
    (await! test (str "the cluster takes " node " in")
            #(ask! test "POST" "/v1/cluster/members" (json/write-str {:id node, :raftAddress raft})))))

(defn transfer-leadership!
  "Has the leader hand over; who leads then, or nil when nothing came of it."
  [test]
  (:leader (ask! test "POST" "/v1/cluster/leader" "{}")))

(defn start!
  "Starts the node's process, unless it runs."
  [test node]
  (when-not (alive? test node)
    (.start (process test node))
    (swap! (get-in test [:db :down]) disj node)))

(defn kill!
  "SIGKILL; returns when the process is gone."
  [test node]
  (when (alive? test node)
    (swap! (get-in test [:db :down]) conj node)
    (.kill (process test node))
    (clock/clean-up! (.pid (process test node)))))

(defn delete!
  "Deletes a directory with all that is in it, if it is there: a server may end before it makes it."
  [^File directory]
  (when (.exists directory)
    (run! io/delete-file (reverse (file-seq directory)))))

(defn join!
  "Starts the node on an empty disk as a server that waits to be taken into the cluster."
  [test node]
  (let [joining (server test (get-in test [:db :net]) node ["--join"])]
    (swap! (get-in test [:db :processes]) assoc node joining)
    (start! test node)))

(defn terminate!
  "SIGTERM, which a stopped process would not get; returns the exit code when it is gone."
  [test node]
  (swap! (get-in test [:db :down]) conj node)
  (signals/resume! (process test node))
  (.terminate (process test node)))

(defn teardown!
  "Kills every process of the cluster, takes down its network and gives back its disks."
  [test]
  (let [running (filter #(alive? test %) (:nodes test))]
    (run! #(.killSoon (process test %)) running)
    (run! #(.awaitExit (process test %)) running)
    (run! #(clock/clean-up! (.pid (process test %))) running))
  (net/close! (get-in test [:db :net]))
  (disk/close! (:disks test)))

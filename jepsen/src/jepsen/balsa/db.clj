(ns jepsen.balsa.db
  "The cluster under test: servers from the executable jar, as processes of their own. A test of another system
  replaces :launch, :status and :probe-server."
  (:require [clojure.data.json :as json]
            [clojure.java.io :as io]
            [clojure.java.shell :as shell]
            [clojure.string :as str]
            [jepsen.balsa.clock :as clock]
            [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.disk :as disk]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.launch :as launch]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.signals :as signals])
  (:import (clojure.lang ExceptionInfo)
           (io.balsa.testkit ServerProcess)
           (java.io File IOException)
           (java.util.concurrent Semaphore)))

(def ^:private patience-ms 180000)

(defn cluster
  "The servers of a test: the :net that they are on and, behind atoms, their :processes, which of them are :down since
  somebody killed them, which are :away, removed or without their disk, which have :corrupt files, and what the nemesis has
  :counted and :confirmed. There is :room for two faults at a time."
  [{:keys [nodes] :as test} net]
  (let [server (:launch test launch/initial)]
    {:net net
     :down (atom #{})
     :away (atom {})
     :confirmed (atom #{})
     :corrupt (atom #{})
     :counted (atom {})
     :replacing? (atom false)
     :monitors (atom {})
     :impaired-disks (atom {})
     :room (Semaphore. 2 true)
     :processes (atom (into {} (map (fn [node] [node (server test net node)])) nodes))}))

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
    (net/url (get-in test [:db :net]) node)))

(defn client-url
  "Where the Java client reaches a node: at its relay if responses can be lost, and otherwise directly."
  [{:keys [relays] :as test} node]
  (get-in relays [node :url] (url test node)))

(defn away
  "Returns the set of nodes that only the fault which stopped them may start."
  [test]
  (set (keep first (vals @(get-in test [:db :away])))))

(defn command-beside
  "The command that runs another one on the machine of a node: cut off with it, where machines can be. Of a cluster that is
  not ours, here."
  [{:keys [urls] :as test} node command]
  (if urls
    command
    (net/command (get-in test [:db :net]) node command)))

(defn probe-server
  "A node as a server for the harness's own reads and writes."
  [test node]
  ((:probe-server test identity) (url test node)))

(defn- native-status
  "The status of the Balsa server at this URL."
  [url]
  (:body (kv/exchange! "GET" (str url "/v1/status") {})))

(defn status
  "What a node says of itself, or nil when it does not answer soon."
  [test node]
  (try
    (binding [kv/*timeout-ms* 400]
      ((:status test native-status) (url test node)))
    (catch IOException _ nil)))

(defn leader-status
  "Returns the status and :node of the server that claims to lead in the latest term, or nil."
  [test]
  (->> (:nodes test)
       (pmap (fn [node] (assoc (status test node) :node node)))
       (filter #(= "leader" (:role %)))
       (sort-by :term)
       last))

(defn leader
  "Returns the node that leads, or nil."
  [test]
  (:node (leader-status test)))

(defn- ended-by-themselves
  "The nodes whose processes have ended though nobody killed them."
  [test]
  (let [down (get-in test [:db :down])]
    ;; Another fault may start or kill the node between two of these checks.
    (remove #(or (@down %) (alive? test %) (@down %)) (:nodes test))))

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
               (kv/get (probe-server test node) "ready")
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
  "Returns the members according to the leader, or nil if no leader responds."
  [test]
  (when-let [node (leader test)]
    (:members (:body (kv/answer-or-error #(kv/exchange! "GET" (str (url test node) "/v1/cluster") {}))))))

(defn remove-member!
  "Requests the node's removal. Returns nil without a confirmation, but the request may still take effect."
  [test node]
  (ask! test "DELETE" (str "/v1/cluster/members/" node) nil))

(defn add-member!
  "Requests the addition of a node that join! has started. Returns nil without a confirmation."
  [test node]
  (let [raft (net/dialled (get-in test [:db :net]) node node)]
    (ask! test "POST" "/v1/cluster/members" (json/write-str {:id node, :raftAddress raft}))))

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

(defn sync!
  "Makes the harness's own changes to a node's files survive a power cut."
  [{:keys [disks]} node]
  (when disks
    (shell/sh "sync" "-f" (.getParent (disk/data (disks node))))))

(defn join!
  "Starts the node on an empty disk as a server that waits to be taken into the cluster."
  [test node]
  (let [joining (launch/server test (get-in test [:db :net]) node ["--join"])]
    (crashes/monitor! test node joining)
    (swap! (get-in test [:db :processes]) assoc node joining)
    (start! test node)))

(defn terminate!
  "SIGTERM, which a stopped process would not get; returns the exit code when it is gone."
  [test node]
  (swap! (get-in test [:db :down]) conj node)
  (signals/resume! (process test node))
  (flushes/heal! test node) ; A server cannot shut down on a hung disk.
  (.terminate (process test node)))

(defn teardown!
  "Kills every process of the cluster, takes down its network and gives back its disks."
  [test]
  (let [running (filter #(alive? test %) (:nodes test))]
    (run! #(.killAsync (process test %)) running)
    (run! #(.awaitExit (process test %)) running)
    (run! #(clock/clean-up! (.pid (process test %))) running))
  (net/close! (get-in test [:db :net]))
  (disk/close! (:disks test)))

(ns jepsen.balsa.db
  "Manages the cluster under test. Each server is a separate process that runs the executable jar. To run etcd instead of
  Balsa, a test supplies its own :launch, :status and :probe-server functions."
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
  "Returns the state of a cluster on this network. The semaphore :room limits the concurrent faults to two. Atoms include:
    :processes  a map from each node to its server process
    :down       the set of nodes that were stopped on purpose
    :away       a map from a reason to the node that must stay down, as in {:wiped [node disk-id]}. While a damaged store
                awaits repair, the map has the entry :repairing [].
    :corrupt    the set of nodes that may report a corrupt store
    :counted    a map with the most recent readings of the nemesis's traffic counters
    :confirmed  the set of faults that are known to have taken effect"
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
  "Returns the node's server process."
  ^ServerProcess [test node]
  (@(get-in test [:db :processes]) node))

(defn alive?
  "Returns whether the node's process is alive, even if it is paused."
  [test node]
  (.isAlive (process test node)))

(defn url
  "Returns the node's client URL. For an externally managed cluster, the URL comes from the test's :urls."
  [{:keys [urls] :as test} node]
  (if urls
    (urls node)
    (net/url (get-in test [:db :net]) node)))

(defn client-url
  "Returns the URL at which the Java client reaches the node. With the :lost-responses fault, this is the URL of a relay that
  forwards to the node and drops some responses."
  [{:keys [relays] :as test} node]
  (get-in relays [node :url] (url test node)))

(defn away
  "Returns the set of nodes that may be restarted only by the fault that stopped them."
  [test]
  (set (keep first (vals @(get-in test [:db :away])))))

(defn command-beside
  "If the node has a network namespace, wraps the command to run there, so that partitions of the node also affect the
  command. For an externally managed cluster, returns the command unchanged."
  [{:keys [urls] :as test} node command]
  (if urls
    command
    (net/command (get-in test [:db :net]) node command)))

(defn probe-server
  "Returns the `server` argument to pass to jepsen.balsa.kv for the harness's own reads and writes at a node."
  [test node]
  ((:probe-server test identity) (url test node)))

(defn- native-status
  "Returns the status of the Balsa server at this URL."
  [url]
  (:body (kv/exchange! "GET" (str url "/v1/status") {})))

(defn status
  "Returns the node's status, or nil if the node does not respond within half a second."
  [test node]
  (try
    (binding [kv/*timeout-ms* 400]
      ((:status test native-status) (url test node)))
    (catch IOException _ nil)))

(defn leader-status
  "Returns the leader's status with :node added, or nil. If several servers claim leadership, the highest term wins."
  [test]
  (->> (:nodes test)
       (pmap (fn [node] (assoc (status test node) :node node)))
       (filter #(= "leader" (:role %)))
       (sort-by :term)
       last))

(defn leader
  "Returns the leader's node name, or nil."
  [test]
  (:node (leader-status test)))

(defn- ended-by-themselves
  "Returns the nodes whose processes have exited unexpectedly."
  [test]
  (let [down (get-in test [:db :down])]
    ;; Reads :down before and after alive?, because a fault may start or kill the node concurrently.
    (remove #(or (@down %) (alive? test %) (@down %)) (:nodes test))))

(defn- last-words
  "Returns the last line of a node's log, ignoring stack frames."
  [{:keys [dir]} node]
  (last (remove #(str/starts-with? % "\t") (str/split-lines (slurp (io/file dir (str node ".log")))))))

(defn await!
  "Polls (f), and returns its first truthy result. Throws on timeout, or if a server has exited unexpectedly."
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
  "Waits for a leader, and returns its node name."
  [test]
  (await! test "a leader" #(leader test)))

(defn leader-soon
  "Polls for a leader for about two seconds, and returns its node name. Returns nil if there is still none."
  [test]
  (some #(or (leader test) (Thread/sleep (long %))) (repeat 20 100)))

(defn status-soon
  "Polls a newly started node until it responds, and returns its status. Returns nil on timeout."
  [test node]
  (some #(or (status test node) (Thread/sleep (long %))) (repeat 200 100)))

(defn await-service
  "Waits until every node serves reads."
  [test]
  (doseq [node (:nodes test)]
    (await! test (str node " answers")
            #(try
               (kv/get (probe-server test node) "ready")
               (catch ExceptionInfo _ nil)))))

(defn- ask!
  "Sends the request to the running nodes in turn. Returns the body of the first successful response, or nil."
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
  "Requests the node's removal. Returns nil if no server confirms the request; the removal may still take effect."
  [test node]
  (ask! test "DELETE" (str "/v1/cluster/members/" node) nil))

(defn add-member!
  "Requests the node's addition. join! must have started the node. Returns nil if no server confirms the request."
  [test node]
  (let [raft (net/dialled (get-in test [:db :net]) node node)]
    (ask! test "POST" "/v1/cluster/members" (json/write-str {:id node, :raftAddress raft}))))

(defn transfer-leadership!
  "Requests a leadership transfer. Returns the new leader, or nil if the request failed."
  [test]
  (:leader (ask! test "POST" "/v1/cluster/leader" "{}")))

(defn start!
  "Starts the node's process, unless it is already running."
  [test node]
  (when-not (alive? test node)
    (.start (process test node))
    (swap! (get-in test [:db :down]) disj node)))

(defn kill!
  "Sends SIGKILL, and waits until the process has exited."
  [test node]
  (when (alive? test node)
    (swap! (get-in test [:db :down]) conj node)
    (.kill (process test node))
    (clock/clean-up! (.pid (process test node)))))

(defn delete!
  "Deletes a directory recursively. The directory may be missing, because a server can exit before creating it."
  [^File directory]
  (when (.exists directory)
    (run! io/delete-file (reverse (file-seq directory)))))

(defn sync!
  "Flushes the node's simulated disk, if any, so that the harness's own file changes survive a power cut."
  [{:keys [disks]} node]
  (when disks
    (shell/sh "sync" "-f" (.getParent (disk/data (disks node))))))

(defn join!
  "Starts the node with an empty data directory and --join, so that it waits to be added to the cluster."
  [test node]
  (let [joining (launch/server test (get-in test [:db :net]) node ["--join"])]
    (crashes/monitor! test node joining)
    (swap! (get-in test [:db :processes]) assoc node joining)
    (start! test node)))

(defn terminate!
  "Sends SIGTERM, and returns the exit code. Resumes the process first, because a paused process cannot handle SIGTERM."
  [test node]
  (swap! (get-in test [:db :down]) conj node)
  (signals/resume! (process test node))
  (flushes/heal! test node) ; A server cannot shut down on a hung disk.
  (.terminate (process test node)))

(defn teardown!
  "Kills all server processes, and releases the cluster's network and disks."
  [test]
  (let [running (filter #(alive? test %) (:nodes test))]
    (run! #(.killAsync (process test %)) running)
    (run! #(.awaitExit (process test %)) running)
    (run! #(clock/clean-up! (.pid (process test %))) running))
  (net/close! (get-in test [:db :net]))
  (disk/close! (:disks test)))

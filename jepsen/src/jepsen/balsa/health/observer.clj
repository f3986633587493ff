(ns jepsen.balsa.health.observer
  "Records additional data for the checkers: the servers' true state, the servers' health reports, leader changes, and stalls
  of the test machine."
  (:require [clojure.data.json :as json]
            [clojure.java.io :as io]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.stream :as stream])
  (:import (java.io FileOutputStream IOException)
           (java.net URI)
           (java.net.http HttpClient HttpClient$Version HttpRequest HttpResponse$BodyHandlers)
           (java.time Duration)))

(def ^:private report-interval-ms 700)
(def ^:private leader-interval-ms 300)
(def ^:private flush-interval-ms 250)
(def ^:private stall-ms 1000)

(def ^:private ^HttpClient http
  "A separate HTTP client for health reports, so that the reports never share a connection with writes. Once a connection has
  carried a write, the server handles that connection on the Raft thread. A hung disk can block that thread."
  (-> (HttpClient/newBuilder) (.version HttpClient$Version/HTTP_1_1) .build))

(defn- servers
  "Returns a map from each node to its :pid and :faults. :faults is the set of active process and disk faults. Returns nil
  while a node is being replaced, repaired, or kept down to force a snapshot."
  [{:keys [db nodes] :as test}]
  (when (empty? @(:away db))
    (into {} (for [node nodes
                   :let [pid (.pid (db/process test node))
                         disk-fault (get (flushes/impaired test) node)]]
               [node {:pid pid
                      :faults (cond-> #{}
                                (not (db/alive? test node)) (conj :kill)
                                (nemesis/stopped? pid) (conj :pause)
                                disk-fault (conj disk-fault))}]))))

(defn record-with-servers!
  "Records an operation, with the current state of the servers added as :servers. Holds the history's lock, so that no fault
  can begin between reading that state and recording it."
  [{:keys [history] :as test} op]
  (locking history
    (history/record! history (assoc op :servers (servers test)))))

(defn- reported-health
  "Queries a node's /v1/cluster, and returns a map from each member's ID to its reported health. Returns nil if the request
  fails or is denied."
  [test node]
  (try
    (let [request (-> (HttpRequest/newBuilder (URI/create (str (db/url test node) "/v1/cluster")))
                      (.timeout (Duration/ofSeconds 3))
                      (cond-> @kv/authorization (.header "Authorization" @kv/authorization))
                      .build)
          response (.send http request (HttpResponse$BodyHandlers/ofString))]
      (when (= 200 (.statusCode response))
        (into {} (map (juxt :id :health)) (:members (json/read-str (.body response) :key-fn keyword)))))
    (catch IOException _ nil)))

(def ^:private observation {:process :observer, :type :info})

(defn- served-batches
  "Returns how many batches a node has served since it started. Returns nil if the node has served no batch, or if its
  metrics are unavailable."
  [test node]
  (some->> (stream/lines (str (db/url test node) "/metrics") {} {:ms 500, :lines-max Long/MAX_VALUE})
           (keep #(second (re-matches #"balsa_http_requests_seconds_count\{.*\"/v1/batch\",status=\"200\"\} (\d+)" %)))
           first
           parse-long))

(defn- poll!
  "Records a node's health reports until the run ends. If the test has :count-batches?, also records how many batches the
  node has served."
  [{:keys [count-batches? history] :as test} node running?]
  (while (running?)
    (let [pid (when (db/alive? test node) (.pid (db/process test node)))]
      (when-let [health (and pid (reported-health test node))]
        (history/record! history (assoc observation :f :health :node node :pid pid :value health))
        (when-let [batches (and count-batches? (served-batches test node))]
          (history/record! history (assoc observation :f :batches :pid pid :value batches)))))
    (Thread/sleep (long report-interval-ms))))

(defn- record-leader!
  "Takes a leader's status, and records that leader in the history if its term is higher than `known-term`. Returns the
  higher of the two terms."
  [{:keys [history]} known-term {:keys [node term]}]
  (if (and term (< known-term term))
    (:leader-term (history/record! history (assoc observation :f :leader :node node :leader-term term)))
    known-term))

(defn- follow-leaders!
  "Records the current leader, and returns a future that records each new leader until the run ends."
  [test running?]
  (let [first-term (record-leader! test -1 (db/await! test "a leader" #(db/leader-status test)))]
    (future
      (loop [term first-term]
        (when (running?)
          (Thread/sleep (long leader-interval-ms))
          (recur (record-leader! test term (db/leader-status test))))))))

(defn- detect-stalls!
  "Detects stalls of the test machine. The servers share that machine's CPU and disk, so the stalls also affect the servers.
  Repeatedly sleeps and flushes a file, and records each iteration that takes too long."
  [{:keys [dir history]} running?]
  (with-open [out (FileOutputStream. (io/file dir "data" "stall-detector"))]
    (loop [since (history/now)]
      (when (running?)
        (Thread/sleep (long flush-interval-ms))
        (.write out 0)
        (.sync (.getFD out))
        (let [now (history/now)]
          (when (< (* 1000000 (+ flush-interval-ms stall-ms)) (- now since))
            (history/record! history (assoc observation :f :machine-stall :since since)))
          (recur now))))))

(defn start!
  "Records the initial state, and returns futures that observe the cluster until (running?) is false."
  [{:keys [nodes] :as test} running?]
  (record-with-servers! test (assoc observation :f :initial-state))
  (conj (mapv #(future (poll! test % running?)) nodes)
        (follow-leaders! test running?)
        (future (detect-stalls! test running?))))

(ns jepsen.balsa.core
  "Runs a test: runs the clients and faults concurrently, ends all faults, runs the final operations, and checks the
  history."
  (:require [clojure.java.io :as io]
            [clojure.pprint :as pprint]
            [jepsen.balsa.availability :as availability]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.disk :as disk]
            [jepsen.balsa.evidence :as evidence]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.health.attribution :as attribution]
            [jepsen.balsa.health.liveness :as liveness]
            [jepsen.balsa.health.observer :as observer]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.java-client :as java-client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.launch :as launch]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.nemesis.damage]
            [jepsen.balsa.nemesis.disks]
            [jepsen.balsa.nemesis.lag]
            [jepsen.balsa.nemesis.members]
            [jepsen.balsa.nemesis.operator]
            [jepsen.balsa.nemesis.power]
            [jepsen.balsa.nemesis.snapshot]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.net.balancer :as balancer]
            [jepsen.balsa.net.namespaces :as namespaces]
            [jepsen.balsa.net.nginx :as nginx]
            [jepsen.balsa.net.proxies :as proxies]
            [jepsen.balsa.perf :as perf]
            [jepsen.balsa.progress :as progress]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.schedule :as schedule]
            [jepsen.balsa.timeline :as timeline])
  (:import (clojure.lang ExceptionInfo)))

(def ^:private patience-at-the-end-ms 30000)

(defn- node-of
  "Returns the node that a thread's client connects to."
  [{:keys [nodes]} thread]
  (nth nodes (mod thread (count nodes))))

(defn- invoke!
  "Performs an operation, and records its invocation and completion. Returns the thread's next Jepsen process ID. As in
  Jepsen, the thread switches to a new ID after an unknown outcome."
  [{:keys [history threads] :as test} client process op]
  (let [op (history/record! history (assoc op :type :invoke :process process))
        done (history/record! history (client/complete! client test op))]
    (when (#{:refused :no-connection} (:error done))
      (Thread/sleep 100))
    (if (= :info (:type done))
      (+ process threads)
      process)))

(defn- work!
  "Runs operations from the generator on one thread until the run ends. Paces the operations to the thread's share of :rate.
  Returns the thread's last process ID."
  [{:keys [generator concurrency rate seed] :as test} client thread running?]
  (random/with-seed (+ seed thread)
    (let [pause-max-ms (/ (* 2000 concurrency) rate)]
      (loop [process thread]
        (Thread/sleep (long (random/below (inc pause-max-ms))))
        (if (running?)
          (recur (invoke! test client process (generator test {:process process, :time (history/now)})))
          process)))))

(defn- probe!
  "Sends probe writes to one server until the run ends."
  [{:keys [nodes concurrency] :as test} i running?]
  (let [client (client/open! (availability/->Prober nil) test (nodes i))]
    (loop [process (+ concurrency i), n 0]
      (when (running?)
        (Thread/sleep 50)
        (recur (invoke! test client process {:f :probe, :value n}) (inc n))))))

(defn- probe-steadily!
  "Sends :patient? (long-timeout) probes to the servers in turn, at a fixed rate. Does not wait for responses, because
  waiting would reduce the load on a slow server, and so hide that the server cannot keep up."
  [{:keys [faults nodes threads] :as test} running?]
  (let [clients (mapv #(client/open! (availability/->Prober nil) test %) nodes)
        interval-ms (if (some flushes/faults (keys faults)) 40 500)]
    (loop [n 1, pending []]
      (if (running?)
        (let [client (clients (mod n (count clients)))
              probe (future (invoke! test client (dec (* n threads)) {:f :probe, :value (- n), :patient? true}))]
          (Thread/sleep (long interval-ms))
          (recur (inc n) (conj pending probe)))
        (run! deref pending)))))

(defn- finish!
  "Runs one thread's share of the final operations. All faults have ended, so these operations use a long timeout."
  [{:keys [concurrency] :as test} ops client thread process]
  (binding [kv/*timeout-ms* patience-at-the-end-ms]
    (reduce #(invoke! test client %1 (assoc %2 :final? true)) process (take-nth concurrency (drop thread (force ops))))))

(defn- shows-enough?
  "Returns whether the history has enough evidence for a conclusive verdict."
  [{:keys [count-batches? enough] :as test} history]
  (not= :unknown (:valid? ((checker/compose (cond-> {:stats checker/stats, :faults checker/faults
                                                     :crashes crashes/checker, :evidence evidence/checker
                                                     :liveness liveness/checker, :attribution attribution/checker}
                                              enough (assoc :workload enough)
                                              count-batches? (assoc :batches java-client/check-batches)))
                           test history))))

(defn- running
  "Returns a function that reports whether the run should continue. A run lasts for its :time-limit. If the run is then still
  inconclusive, it is extended by up to :more-time. A busy machine can make this necessary. A run ends early if the test has
  an :over? function that returns true for the history."
  [{:keys [time-limit more-time history over?] :or {more-time evidence/more-time-max-s, over? (constantly false)} :as test}]
  (let [start (System/currentTimeMillis)
        passed? #(< (+ start (* 1000 %)) (System/currentTimeMillis))
        ended (atom false)]
    (future
      (try
        (while (not (or (passed? (+ time-limit more-time))
                        (and (passed? time-limit) (shows-enough? test @history))
                        (over? @history)))
          (Thread/sleep 1000)
          (crashes/record! test))
        (finally (reset! ended true))))
    #(not @ended)))

(defn- make-peace!
  "Ends all partitions and pauses, starts stopped servers, and waits until every server responds."
  [test]
  (run! #(nemesis/invoke! test {:f %}) [:stop-partition :resume :start])
  (db/await-leader test)
  (db/await-service test))

(defn- in-threads
  "Calls f on each element in a separate thread, and returns the results."
  [f coll]
  (mapv deref (mapv #(future (f %)) coll)))

(defn- break-and-load!
  "Runs the clients, probes and faults concurrently. Returns each client thread's last Jepsen process ID."
  [{:keys [faults seed nodes] :as test} clients]
  (let [running? (running test)
        observing (observer/start! test running?)
        breaking (mapv (fn [i [fault _]]
                         (future (random/with-seed (- seed i 1) (schedule/run-fault! test fault running?))))
                       (range) faults)
        probing (mapv #(future (probe! test % running?)) (range (count nodes)))
        steady (future (probe-steadily! test running?))
        processes (in-threads (fn [[thread client]] (work! test client thread running?)) (map-indexed vector clients))]
    (run! deref (concat breaking probing [steady] observing))
    processes))

(defn- run-all!
  "Runs the workload with its faults, ends the faults, and runs the final operations. The final operations come from
  :final-phases if present, and otherwise from :final-generator. A phase starts when all threads have finished the previous
  phase. If an ex-info aborts the test, returns the exception's message. Otherwise, returns nil."
  [{:keys [final-generator final-phases over? history] :as test} clients]
  (try
    (make-peace! test)
    (progress/log! test (str "run " (count clients) " clients for at least " (:time-limit test) " s"))
    (let [processes (break-and-load! test clients)]
      (progress/log! test "end all faults and wait for the servers")
      (make-peace! test)
      (reduce (fn [processes ops]
                (if (and final-phases over? (over? @history))
                  (reduced processes)
                  (in-threads (fn [[thread client process]] (finish! test ops client thread process))
                              (map vector (range) clients processes))))
              processes
              (or final-phases [final-generator]))
      nil)
    (catch ExceptionInfo failure
      (ex-message failure))))

(defn- with-clients
  "Opens a client for each thread, returns (f clients), and closes the clients."
  [{:keys [client concurrency] :as test} f]
  (let [clients (in-threads #(client/open! client test (node-of test %)) (range concurrency))]
    (try
      (f clients)
      (finally (run! client/close! clients)))))

(defn analyze
  "Runs all checkers on a history. Returns a map with each checker's result, and the overall verdict as :valid?."
  [{:keys [checker count-batches?] :as test} history]
  ((checker/compose (cond-> {:workload checker
                             :crashes crashes/checker
                             :evidence evidence/checker
                             :stats checker/stats
                             :errors checker/errors
                             :availability availability/checker
                             :liveness liveness/checker
                             :attribution attribution/checker
                             :faults checker/faults}
                      count-batches? (assoc :batches java-client/check-batches)))
   test history))

(defn- store!
  "Writes a value as EDN into the run's directory."
  [{:keys [dir]} file value]
  (with-open [out (io/writer (io/file dir file))]
    (pprint/pprint value out)))

(defn run-test!
  "Runs the test and returns its results. Writes history.edn, results.edn and the servers' logs to the test's :dir."
  [{:keys [dir net nodes faults] :as test}]
  (io/make-parents (io/file dir "history.edn"))
  (reset! kv/authorization (some->> (:operator-token test) (str "Bearer ")))
  (let [open-net (case net "proxies" proxies/open, "netns" namespaces/open)
        network (open-net nodes)
        test (cond-> test
               (some disk/faults (keys faults)) (assoc :disks (disk/open (io/file dir "data") nodes))
               (:lost-responses faults) (assoc :relays (zipmap nodes (map #(balancer/open [(net/url network %)]) nodes))))
        test (assoc test
                    :db (db/cluster test network)
                    :history (history/recorder)
                    :threads (+ (:concurrency test) (count nodes) 1))
        teardown (Thread. #(db/teardown! test))]
    (.addShutdownHook (Runtime/getRuntime) teardown)
    (try
      (progress/log! test (str "start " (count nodes) " server(s) for the " (:workload test) " workload"))
      (doseq [node nodes]
        (flushes/reset-delay! test node)
        (crashes/monitor! test node (db/process test node))
        (db/start! test node))
      (let [run (fn [test] (with-clients test #(run-all! test %)))
            cut-short (if (= "nginx" (:via test)) (nginx/with-nginx test run) (run test))
            _ (crashes/record! test)
            history @(:history test)
            test (assoc test :cut-short cut-short)]
        (progress/log! test "check the history")
        (history/write! (io/file dir "history.edn") history)
        (when (seq (history/client-ops history)) ; A server may have exited before the first operation.
          (spit (io/file dir "perf.svg") (perf/svg test history))
          (spit (io/file dir "timeline.html") (timeline/html test history)))
        (store! test "test.edn" (select-keys test [:workload :faults :nodes :net :time-limit :rate :concurrency :threads
                                                   :via :etcd :jar :lasting :flush-delay :flush-stalls :seed :cut-short
                                                   :client-kind :successes-min]))
        (let [results (analyze test history)]
          (store! test "results.edn" results)
          results))
      (finally
        (db/teardown! test)
        (run! balancer/close! (vals (:relays test)))
        (launch/release-ports!)
        (.removeShutdownHook (Runtime/getRuntime) teardown)
        (db/delete! (io/file dir "data"))))))

(ns jepsen.balsa.library
  "Runs this suite's workloads over SSH with the Jepsen library, using the library's nemeses, Knossos and Elle. For example:

    lein run test --nodes n1,n2,n3,n4,n5 --workload register --time-limit 300"
  (:require [clojure.string :as str]
            [jepsen [checker :as checker] [cli :as cli] [client :as client] [generator :as gen]
             [independent :as independent] [tests :as tests]]
            [jepsen.balsa.client :as balsa]
            [jepsen.balsa.etcd.workloads :as etcd]
            [jepsen.balsa.evidence :as evidence]
            [jepsen.balsa.library.faults :as faults]
            [jepsen.balsa.library.servers :as servers]
            [jepsen.balsa.lists :as lists]
            [jepsen.balsa.tests :refer [workloads]]
            [jepsen.checker.timeline :as timeline]
            [jepsen.history :as h]
            [jepsen.os.debian :as debian]
            [jepsen.tests.cycle.append :as elle]
            [knossos.model :as model]))

(def ^:private supported-workloads
  "The workloads that can run under the Jepsen library. This runner supports neither the etcd port nor membership changes, so
  the etcd workloads and the member workload are excluded."
  (apply dissoc workloads "member" (keys etcd/workloads)))

(def ^:private second-nanos 1000000000)

(defrecord Client [client]
  client/Client
  (open! [this test node] (assoc this :client (balsa/open! client test node)))
  (setup! [_ _])
  (invoke! [_ test op] (balsa/complete! client test op))
  (teardown! [_ _])
  (close! [_ _] (balsa/close! client)))

;; Wraps a generator, and ends it once (conclusive? history) is true. The predicate is first called when the test's time
;; passes check-at (in nanoseconds), and then every five seconds.
(defrecord UntilConclusive [conclusive? check-at history generator]
  gen/Generator
  (op [this test ctx]
    (when-let [[op remaining] (gen/op generator test ctx)]
      [op (assoc this :generator remaining)]))
  (update [this test ctx {:keys [time] :as event}]
    (let [due? (< check-at time)]
      (when-not (and due? (conclusive? history))
        (assoc this
               :check-at (if due? (+ time (* 5 second-nanos)) check-at)
               :history (conj history (assoc event :index (count history)))
               :generator (gen/update generator test ctx event))))))

(defn- check-evidence
  "Runs the checker of jepsen.balsa.evidence, after converting the test's list of :faults to the map that the checker
  expects."
  [test history]
  (evidence/checker (update test :faults zipmap (repeat nil)) history))

(defn- translated
  "Wraps a Jepsen checker so that f transforms each client operation before the check."
  [f checker]
  (reify checker/Checker
    (check [_ test history opts]
      (checker/check checker test (h/map #(if (= :nemesis (:process %)) % (f %)) history) opts))))

(defn- ours
  "Adapts one of this suite's checker functions to Jepsen's Checker protocol."
  [checker]
  (reify checker/Checker
    (check [_ test history _] (checker test history))))

(def ^:private lists-by-elle
  "Elle's checker for list-append histories."
  (translated #(assoc % :f :txn :value (lists/steps %))
              (elle/checker {:consistency-models [:strict-serializable]})))

(def ^:private second-opinions
  "Additional Knossos and Elle checkers, by workload. Knossos treats a read of nil as matching any value, so a read of a
  missing key is mapped to :absent."
  {"register" (translated (fn [{:keys [f type value] :as op}]
                            (let [[k v] value]
                              (assoc op :value (independent/tuple k (if (= [:read :ok nil] [f type v]) :absent v)))))
                          (independent/checker (checker/linearizable {:model (model/cas-register :absent)})))
   "append" lists-by-elle
   "txn" lists-by-elle})

(defn balsa-test
  "Builds a Jepsen test map from the command-line options."
  [{:keys [workload nodes rate time-limit] :as opts}]
  (let [{:keys [client generator final-generator final-phases checker enough server-args] :as ours-too}
        ((workloads workload) opts)
        db (servers/->Balsa server-args)
        nemesis (faults/package db opts)
        conclusive? (fn [history] (not-any? #(= :unknown (:valid? (% opts history))) (remove nil? [check-evidence enough])))]
    (merge tests/noop-test
           opts
           (select-keys ours-too [:consistency])
           {:name (str "balsa " workload)
            :os debian/os
            :db db
            :urls (zipmap nodes (map #(str "http://" % ":8081") nodes))
            :client (->Client client)
            :nemesis (:nemesis nemesis)
            :generator (gen/phases
                        (gen/nemesis {:type :info, :f :leader})
                        (->> generator
                             (gen/stagger (/ rate))
                             (gen/nemesis (:generator nemesis))
                             (->UntilConclusive conclusive? (* time-limit second-nanos) [])
                             (gen/time-limit (+ time-limit evidence/more-time-max-s)))
                        (gen/nemesis (:final-generator nemesis))
                        (gen/map #(assoc % :final? true)
                                 (apply gen/phases (map gen/clients (or final-phases [final-generator])))))
            :checker (checker/compose
                      (cond-> {:workload (ours checker)
                               :crashes (ours servers/check-crashes)
                               :evidence (ours check-evidence)
                               :stats (checker/stats)
                               :exceptions (checker/unhandled-exceptions)
                               :perf (checker/perf {:nemeses (:perf nemesis)})
                               :timeline (timeline/html)}
                        (second-opinions workload) (assoc :second-opinion (second-opinions workload))))})))

(defn -main
  "Runs the Jepsen library's command-line interface."
  [& args]
  (cli/run! (merge (cli/serve-cmd)
                   (cli/single-test-cmd
                    {:test-fn balsa-test
                     :opt-spec [["-w" "--workload NAME" "What clients do"
                                 :default "register" :validate [supported-workloads (cli/one-of supported-workloads)]]
                                [nil "--rate HZ" "Operations a second" :default 200 :parse-fn parse-long]
                                [nil "--jar FILE" "The server" :default "../kv-server/target/kv-server.jar"]
                                [nil "--faults NAMES" "Some of kill, pause, partition; or none" :default [:kill :partition]
                                 :parse-fn #(if (= "none" %) [] (mapv keyword (str/split % #"," -1)))
                                 :validate [#(every? faults/supported %) (cli/one-of faults/supported)]]
                                [nil "--interval SECONDS" "Between two faults, on average"
                                 :default 10 :parse-fn parse-long]]}))
            args))

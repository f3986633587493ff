(ns jepsen.balsa.library
  "The same workloads under Jepsen's own library: over SSH, with its generators and nemeses, Knossos and Elle.

    lein run test --nodes n1,n2,n3,n4,n5 --workload register --time-limit 300"
  (:require [clojure.string :as str]
            [jepsen [checker :as checker] [cli :as cli] [client :as client] [control :as c] [db :as db]
             [generator :as gen] [independent :as independent] [nemesis :refer [Nemesis Reflection]] [tests :as tests]
             [util :as util]]
            [jepsen.balsa.client :as balsa]
            [jepsen.balsa.etcd.workloads :as etcd]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.lists :as lists]
            [jepsen.balsa.tests :refer [workloads]]
            [jepsen.control.util :as cu]
            [jepsen.history :as h]
            [jepsen.nemesis.combined :as nemesis]
            [jepsen.os.debian :as debian]
            [jepsen.tests.cycle.append :as elle]
            [knossos.model :as model]))

(def ^:private directory "/opt/balsa")
(def ^:private pidfile (str directory "/pid"))
(def ^:private logfile (str directory "/server.log"))

(defn- peers
  "The --peers of all nodes; their ids are n1, n2, … in the order of --nodes."
  [{:keys [nodes]}]
  (str/join "," (map-indexed #(str "n" (inc %1) "=" %2 ":9081") nodes)))

(defn- signal!
  "Sends a signal to the server of this node, by its pid: a pattern may match nothing."
  [signal]
  (c/su (c/exec :kill signal (str/trim (c/exec :cat pidfile)))))

(defn- gone?
  "Whether the server's process has ended."
  []
  (= "gone" (c/exec :bash :-c (str "kill -0 $(cat " pidfile ") 2>/dev/null && echo alive || echo gone"))))

(defn- await-ready!
  "Until this server knows a leader: what clients ask before proves nothing."
  [url]
  (util/await-fn #(when (not= 200 (:status (kv/exchange! "GET" (str url "/readyz") {})))
                    (throw (ex-info "not ready" {})))
                 {:log-message (str "waiting for " url), :timeout 120000}))

(defrecord Balsa [server-args]
  db/DB
  (setup! [this {:keys [jar urls] :as test} node]
    (debian/install [:openjdk-17-jre-headless])
    (c/su (c/exec :mkdir :-p directory))
    (c/upload jar (str directory "/kv-server.jar"))
    (db/start! this test node)
    (await-ready! (urls node)))
  (teardown! [_ _ _]
    (c/su (cu/stop-daemon! pidfile)
          (c/exec :rm :-rf directory)))

  db/Kill
  (start! [_ {:keys [nodes] :as test} node]
    (c/su (apply cu/start-daemon! {:chdir directory, :logfile logfile, :pidfile pidfile}
                 "/usr/bin/java" :-jar "kv-server.jar" "server"
                 "--id" (str "n" (inc (.indexOf ^java.util.List nodes node))) "--data-dir" "data"
                 "--http" (str node ":8081") "--raft" (str node ":9081") "--peers" (peers test)
                 server-args)))
  (kill! [_ _ _]
    (when-not (gone?)
      (signal! :-KILL)
      (while (not (gone?))
        (Thread/sleep 10))))

  db/Pause
  (pause! [_ _ _] (when-not (gone?) (signal! :-STOP)))
  (resume! [_ _ _] (when-not (gone?) (signal! :-CONT)))

  db/Primary
  (setup-primary! [_ _ _])
  (primaries [_ {:keys [nodes urls]}]
    (filter #(try
               (binding [kv/*timeout-ms* 400]
                 (= "leader" (:role (:body (kv/exchange! "GET" (str (urls %) "/v1/status") {})))))
               (catch java.io.IOException _ false))
            nodes))

  db/LogFiles
  (log-files [_ _ _] [logfile]))

(defrecord Client [client]
  client/Client
  (open! [this test node] (assoc this :client (balsa/open! client test node)))
  (setup! [_ _])
  (invoke! [_ test op] (balsa/complete! client test op))
  (teardown! [_ _])
  (close! [_ _] (balsa/close! client)))

(def ^:private peace
  "What comes after all faults: servers have all the time they need until clients look for the last time."
  {:nemesis (reify
              Nemesis
              (setup! [this _] this)
              (invoke! [_ {:keys [urls]} op]
                (run! await-ready! (vals urls))
                op)
              (teardown! [_ _])
              Reflection
              (fs [_] #{:await-ready}))
   :final-generator {:type :info, :f :await-ready}})

(defn- translated
  "A checker of the library, given the history with each client operation changed by f."
  [f checker]
  (reify checker/Checker
    (check [_ test history opts]
      (checker/check checker test (h/map #(if (= :nemesis (:process %)) % (f %)) history) opts))))

(defn- ours
  "A checker of ours for the library."
  [checker]
  (reify checker/Checker
    (check [_ test history _] (checker test history))))

(def ^:private lists-by-elle
  "Elle's verdict on lists that grow."
  (translated #(assoc % :f :txn :value (lists/steps %))
              (elle/checker {:consistency-models [:strict-serializable]})))

(def ^:private second-opinions
  "What Knossos and Elle say. To Knossos a read of nil is always right, so an absent key is a value."
  {"register" (translated (fn [{:keys [f type value] :as op}]
                            (let [[k v] value]
                              (assoc op :value (independent/tuple k (if (= [:read :ok nil] [f type v]) :absent v)))))
                          (independent/checker (checker/linearizable {:model (model/cas-register :absent)})))
   "append" lists-by-elle
   "txn" lists-by-elle})

(defn balsa-test
  "A test of the library out of its options."
  [{:keys [workload nodes rate time-limit faults interval] :as opts}]
  (let [{:keys [client generator final-generator final-phases checker server-args] :as ours-too}
        ((workloads workload) opts)
        db (->Balsa server-args)
        options {:db db, :faults (set faults), :interval interval}
        nemesis (nemesis/compose-packages [(nemesis/partition-package options) (nemesis/db-package options) peace])]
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
                        (->> generator
                             (gen/stagger (/ rate))
                             (gen/nemesis (:generator nemesis))
                             (gen/time-limit time-limit))
                        (gen/nemesis (:final-generator nemesis))
                        (apply gen/phases (map gen/clients (or final-phases [final-generator]))))
            :checker (checker/compose
                      (cond-> {:stats (checker/stats), :workload (ours checker)}
                        (second-opinions workload) (assoc :second-opinion (second-opinions workload))))})))

(defn -main
  "The library's own command line."
  [& args]
  (cli/run! (merge (cli/serve-cmd)
                   (cli/single-test-cmd
                    {:test-fn balsa-test
                     :opt-spec [["-w" "--workload NAME" "What clients do"
                                 :default "register" :validate [(apply dissoc workloads (keys etcd/workloads)) "unknown"]]
                                [nil "--rate HZ" "Operations a second" :default 200 :parse-fn parse-long]
                                [nil "--jar FILE" "The server" :default "../kv-server/target/kv-server.jar"]
                                [nil "--faults NAMES" "Some of kill, pause, partition" :default [:kill :partition]
                                 :parse-fn #(mapv keyword (str/split % #","))]
                                [nil "--interval SECONDS" "Between two faults, on average"
                                 :default 10 :parse-fn parse-long]]}))
            args))

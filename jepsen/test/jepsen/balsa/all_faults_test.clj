(ns jepsen.balsa.all-faults-test
  "Tests the selection of faults, and the checks for operator tasks and shared Java clients."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.backup :as backup]
            [jepsen.balsa.cli :as cli]
            [jepsen.balsa.java-client :as java-client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.nemesis.operator :as operator]
            [jepsen.balsa.schedule :as schedule]
            [jepsen.balsa.tests :as tests])
  (:import (clojure.lang ExceptionInfo)
           (java.io EOFException)))

(def ^:private options {:workload "register", :client-kind "java", :net "proxies", :via "direct", :nodes 3})

(deftest all-omits-only-what-does-not-suit-the-run
  (are [omitted more] (= omitted (set (remove (set (:nemesis (tests/with-groups-expanded
                                                              (merge options more {:nemesis [:all]}))))
                                              (keys nemesis/faults))))
    #{} {}
    #{} {:workload "client-register", :client-kind "http"}
    #{:slow} {:net "netns"}
    #{:lost-responses} {:client-kind "http"}
    #{:lost-responses :compact} {:workload "history", :client-kind "http"}))

(deftest options-that-do-not-fit-are-rejected
  (are [pattern more] (re-find pattern (str (cli/conflict (merge options more))))
    #"^$" {:nemesis [:lost-responses :all], :via "nginx"}
    #"^$" {:workload "client-register", :client-kind "http", :via "nginx"}
    #"^--client java needs" {:workload "lock"}
    #"^--via proxy needs" {:client-kind "http", :via "proxy"}
    #"^the fault all needs at least three" {:nodes 2, :nemesis [:all]}
    #"^the fault damage needs at least three" {:nodes 2, :nemesis [:damage]}
    #"^the fault lost-responses needs --client java" {:client-kind "http", :nemesis [:kill :lost-responses]}))

(deftest a-backup-must-be-readable-and-current
  (let [written (atom {})
        outcome (fn [take!]
                  (with-redefs [kv/put! (fn [_ k v] (swap! written assoc k v)), backup/take! (fn [_] (take!))]
                    (try (operator/back-up! "server") (catch ExceptionInfo failure (ex-data failure)))))]
    (is (= :backup-verified (outcome #(deref written))))
    (is (= {:anomaly? true} (outcome (constantly @written))))
    (is (= {:anomaly? true} (outcome #(throw (EOFException.)))))
    (is (= {:type :fail} (outcome #(throw (ex-info "no backup" {:type :fail})))))))

(deftest a-compaction-that-keeps-older-changes-invalidates-the-run
  (are [anomaly? oldest] (= anomaly? (with-redefs [kv/put! (constantly {:revision 7})
                                                   kv/request! (constantly {:oldest oldest})]
                                       (:anomaly? (#'schedule/attempt {} (fn [_] (operator/compact! "server"))))))
    nil 7
    true 6))

(deftest options-decide-the-client-and-the-limits
  (are [expected more] (= expected (select-keys (tests/prepare (merge options {:rate 200, :time-limit 30} more))
                                                [:count-batches? :successes-min :more-time]))
    {:count-batches? true, :successes-min 300, :more-time 120} {:nemesis [:kill]}
    {:successes-min 300, :more-time 150} {:client-kind "http", :nemesis [:kill :pause :partition :slow :lag]}
    {:successes-min 30, :more-time 360} {:client-kind "http", :workload "member", :rate 20, :nemesis [:kill :pause :lag]}
    {:more-time 0} {:workload "lock", :more-time 0}))

(deftest shared-clients-must-have-batched
  (are [result concurrency call counts]
       (= result (java-client/check-batches
                  {:concurrency concurrency}
                  (into [{:f :probe, :calls [{:f :put}]} {:f :write, :calls [{:f call}]}]
                        (for [[pid n] counts] {:process :observer, :f :batches, :pid pid, :value n}))))
    {:valid? :unknown, :count 9} 10 :put [[1 5] [1 9]]
    {:valid? true, :count 10} 10 :get [[1 5] [2 1] [1 9]]
    {:valid? true, :count 0} 10 :txn []
    {:valid? true, :count 0} 2 :put []))

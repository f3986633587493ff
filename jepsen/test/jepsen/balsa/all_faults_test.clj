(ns jepsen.balsa.all-faults-test
  "The selection of faults, and the checks of the operator and of the shared Java clients."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.backup :as backup]
            [jepsen.balsa.cli :as cli]
            [jepsen.balsa.java-client :as java-client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.nemesis.operator :as operator]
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
    #{:lost-responses :compact} {:workload "history", :client-kind "http"}
    #{:damage :wipe} {:nodes 2}))

(deftest options-that-do-not-fit-are-rejected
  (are [pattern more] (re-find pattern (str (cli/conflict (merge options more))))
    #"^$" {:nemesis [:lost-responses :all], :via "nginx"}
    #"^$" {:workload "client-register", :client-kind "http", :via "nginx"}
    #"^--client java needs" {:workload "lock"}
    #"^--via proxy needs" {:client-kind "http", :via "proxy"}
    #"^the fault lost-responses needs --client java" {:client-kind "http", :nemesis [:kill :lost-responses]}))

(deftest a-backup-must-be-readable-and-current
  (let [written (atom {})
        outcome (fn [take!]
                  (with-redefs [kv/put! #(swap! written assoc %2 %3), backup/take! (fn [_] (take!))]
                    (try (operator/back-up! "server") (catch ExceptionInfo failure (ex-data failure)))))]
    (is (= :backup-verified (outcome #(deref written))))
    (is (= {:anomaly? true} (outcome (constantly @written))))
    (is (= {:anomaly? true} (outcome #(throw (EOFException.)))))
    (is (= {:type :fail} (outcome #(throw (ex-info "no backup" {:type :fail})))))))

(deftest shared-clients-must-have-batched
  (are [result concurrency counts]
       (= result (java-client/check-batches {:concurrency concurrency}
                                            (for [[pid n] counts] {:process :observer, :f :batches, :pid pid, :value n})))
    {:valid? :unknown, :count 9} 10 [[1 5] [1 9]]
    {:valid? true, :count 10} 10 [[1 5] [2 1] [1 9]]
    {:valid? true, :count 0} 2 []))

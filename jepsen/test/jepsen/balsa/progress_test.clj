(ns jepsen.balsa.progress-test
  "The console output of a run."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.progress :as progress]))

(deftest faults-name-their-targets
  (are [text op] (= text (progress/fault op))
    "kill: n1, n3" {:f :kill, :value ["n1" "n3"]}
    "start partition: cut n1 -> n2, n2 -> n1" {:f :start-partition, :value [:bridge [["n1" "n2"] ["n2" "n1"]]]}
    "stop partition" {:f :stop-partition}
    "slow links: 5 ms" {:f :slow-links, :value "5 ms"}
    "start partition: failed with timeout" {:f :start-partition, :error "timeout"}))

(deftest the-verdict-claims-only-what-was-checked
  (are [workload valid? text]
       (= text (progress/verdict {:workload workload, :faults {:kill []}, :seed 7}
                                 {:valid? valid?
                                  :workload {:valid? valid?}
                                  :stats {:valid? true, :by-f {:read {:ok 10, :fail 1, :info 1}}}}))
    "register" true "Valid: the history of 12 register operations under kill faults is linearizable (--seed 7)."
    "stale" true "Valid: the history of 12 stale operations under kill faults has no anomalies (--seed 7)."
    "set" false "INVALID: the history of 12 set operations under kill faults fails these checks: workload (--seed 7)."
    "set" :unknown
    "Unknown: the history of 12 set operations under kill faults leaves these checks inconclusive: workload (--seed 7)."))

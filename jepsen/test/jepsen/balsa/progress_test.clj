(ns jepsen.balsa.progress-test
  "Tests the console output of a run."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.progress :as progress]))

(deftest faults-name-their-targets
  (are [text op] (= text (progress/fault op))
    "kill: n1, n3" {:f :kill, :value ["n1" "n3"]}
    "start partition: cut n1 -> n2, n2 -> n1" {:f :start-partition, :value [:bridge [["n1" "n2"] ["n2" "n1"]]]}
    "stop partition" {:f :stop-partition}
    "slow links: 5 ms" {:f :slow-links, :value "5 ms"}
    "start partition: failed with timeout" {:f :start-partition, :error "timeout"}))

(deftest the-verdict-claims-only-what-was-checked
  (are [workload valid? start end]
       (= (str start ": the history of 10 successful " workload " operations, 2 faults (kill) and 1 leader change "
               end " (--seed 7).")
          (progress/verdict {:workload workload, :faults {:kill []}, :seed 7}
                            {:valid? valid?
                             :workload {:valid? valid?}
                             :evidence {:valid? true, :successes 10, :faults 2, :leader-changes 1}}))
    "register" true "Valid" "is linearizable"
    "stale" true "Valid" "has no anomalies"
    "set" false "INVALID" "fails these checks: workload"
    "set" :unknown "Unknown" "leaves these checks inconclusive: workload"))

(deftest an-inconclusive-run-explains-itself
  (let [results {:valid? :unknown, :stats {:valid? :unknown, :why "too few"}, :evidence {:valid? true, :successes 50}}]
    (is (= ["  stats: too few" "The run was too short for this machine. Raise --time-limit."]
           (progress/reasons {:successes-min 50} results)))
    (is (= ["  stats: too few" "The machine may be too busy for this load. Stop other work, or lower --rate."]
           (progress/reasons {:successes-min 51} results)))
    (is (= ["  faults: {:cut-short \"no leader\"}" "  stats: too few"]
           (progress/reasons {} (assoc results :faults {:valid? :unknown, :cut-short "no leader"}))))
    (is (empty? (progress/reasons {} (assoc results :valid? false))))))

(deftest the-summary-counts-faults-and-calls
  (is (= ["Faults that took effect: kill 2, power 0."
          "Calls without a result: 3 of 10 (1 not applied, 2 with an unknown outcome). An operation can make several calls."
          "That is expected under faults: clients keep calling servers that are down, cut off or without a leader."
          "Batches served: at least 12."]
         (progress/counts {:evidence {:by-fault (sorted-map :power 0 :kill 2), :faults 2}
                           :errors {:calls {:total 10, :fail 1, :info 2}}
                           :batches {:count 12}})))
  (is (= [] (progress/counts {:evidence {:by-fault {}, :faults 0}, :errors {:calls {:total 5, :fail 0, :info 0}}}))))

(deftest failed-calls-are-not-expected-without-a-fault
  (is (= ["Calls without a result: 1 of 8 (1 not applied, 0 with an unknown outcome). An operation can make several calls."]
         (progress/counts {:evidence {:by-fault {}, :faults 0}, :errors {:calls {:total 8, :fail 1, :info 0}}}))))

(deftest the-summary-omits-checkers-without-a-period
  (is (= ["Checked in 1 period that a healthy majority serves requests."
          "Checked in 2 periods that the health report names the faulty servers."]
         (progress/periods {:liveness {:judged 1}, :attribution {:judged 2}})))
  (is (= [] (progress/periods {:liveness {:judged 0}, :attribution {:judged 0}}))))

(ns jepsen.balsa.evidence-test
  "Tests which histories have enough evidence to be conclusive."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.evidence :as evidence]
            [jepsen.balsa.histories :refer [history]]))

(defn- ops
  "Returns the invocation and completion records of n operations of the kind f with this outcome."
  [n type f & [more]]
  (apply concat (repeat n [[0 :invoke f nil more] [0 type f nil more]])))

(defn- fault
  "Returns a vector with one record: a fault of this kind, with a proof that it took effect."
  [kind]
  [[:nemesis :info kind nil {:fault kind, :proof {"n1" :hit}}]])

(defn- leader
  "Returns a vector with one record: the observation of a leader in this term."
  [term]
  [[:observer :info :leader nil {:leader-term term}]])

(defn- check
  "Runs the evidence checker for a cluster of `size` nodes with these faults. The history consists of a leader in term 1,
  followed by the concatenated `parts`."
  [size faults parts]
  (evidence/checker {:nodes (range size), :faults (zipmap faults (repeat []))}
                    (apply history (apply concat (leader 1) parts))))

(def ^:private reads (ops 10 :ok :read))

(deftest verdicts
  (are [valid? faults parts] (= valid? (:valid? (check 3 faults parts)))
    true [] [reads]
    true [:slow] [(fault :slow) reads]
    true [:kill] [(fault :kill) (leader 2) reads]
    true [:kill] [(fault :kill) (leader 2) reads (fault :kill) (leader 3) (ops 1 :fail :write)]
    :unknown [:kill] [(leader 2) reads]
    :unknown [:kill] [(fault :kill) (leader 1) reads]
    :unknown [:kill] [(leader 2) (fault :kill) reads]
    :unknown [:kill] [(fault :kill) reads (leader 2)]
    :unknown [:kill :slow] [(fault :kill) (leader 2) reads (fault :slow)]
    :unknown [:slow] [reads (fault :slow) (ops 9 :ok :read) (ops 10 :fail :read) (ops 10 :ok :probe)]
    :unknown [:slow] [(fault :slow) (ops 10 :ok :read {:final? true})]
    :unknown [:slow] [(ops 10 :ok :write) (fault :slow) reads]))

(deftest a-paused-leader-needs-a-successor-only-if-one-can-be-elected
  (is (= [true true :unknown] (map #(:valid? (check % [:pause] [(fault :pause) reads])) [1 2 3]))))

(deftest a-fault-without-an-effect-is-listed
  (is (= {:valid? :unknown, :by-fault {:slow 2, :clock 0}}
         (select-keys (check 3 [:slow :clock] [(fault :slow) (fault :slow) reads]) [:valid? :by-fault]))))

(deftest enough-operations-must-succeed
  (is (= [true :unknown] (map #(:valid? (evidence/checker {:successes-min %} (apply history reads))) [10 11]))))

(deftest only-successes-and-new-terms-are-counted
  (is (= {:valid? true, :successes 10, :faults 1, :by-fault {:kill 1}, :leader-changes 2}
         (check 3 [:kill] [(fault :kill) (leader 3) (leader 1) (leader 3) (leader 7)
                           reads (ops 5 :fail :read) (ops 5 :info :write) (ops 5 :ok :probe)]))))
